package api

import (
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestListedOnly(t *testing.T) {
	list := filepath.Join(t.TempDir(), "videos.json")
	if err := os.WriteFile(list, []byte(`[{"unique_identifier":"cat","title":"Cat"}]`), 0o600); err != nil {
		t.Fatal(err)
	}
	a := withSettings(t, "COUNTER_VIDEOS_FILE="+list, "COUNTER_ANONYMOUS=open", "COUNTER_LISTED_ONLY=on")
	for _, method := range []string{http.MethodPost, http.MethodDelete} {
		w := httptest.NewRecorder()
		a.ServeHTTP(w, httptest.NewRequest(method, "/videos/ca/likes", nil))
		if w.Code != http.StatusNotFound || !strings.Contains(w.Body.String(), "not in the list") {
			t.Errorf("%s: got %d %s, want 404", method, w.Code, w.Body)
		}
	}
	if err := a.checkListed([]byte("cat")); err != nil {
		t.Errorf("a listed video: %v", err)
	}
	w := httptest.NewRecorder()
	a.ServeHTTP(w, httptest.NewRequest("POST", "/likes", strings.NewReader(`{"likes":[{"video":"cat"},{"video":"dog"}]}`)))
	if w.Code != http.StatusNotFound {
		t.Errorf("a batch with an unlisted video: got %d %s, want 404", w.Code, w.Body)
	}
}

func TestOtherOriginsCanPageTheList(t *testing.T) {
	a := withSettings(t, "COUNTER_API_ORIGINS=*")
	w := httptest.NewRecorder()
	a.ServeHTTP(w, httptest.NewRequest("GET", "/dev/videos/metadata?limit=1", nil))
	if got := w.Header().Get("Link"); got != `<?limit=1&offset=1>; rel="next"` {
		t.Errorf("got the link %q, want the second page", got)
	}
	if got := w.Header().Get("Access-Control-Expose-Headers"); !strings.Contains(got, "Link, X-Total-Count, Warning") {
		t.Errorf("pages may read %q, want Link and X-Total-Count", got)
	}
}

func TestIgnoredParametersCauseAWarning(t *testing.T) {
	a := withSettings(t)
	for path, want := range map[string]string{
		"/videos/metadata?page=2":                           "'page': it takes only offset, limit, q, ids",
		"/videos/metadata?page=2&limit=0":                   "limit is ignored",
		"/videos/metadata?limit=1&ids[]=a&_=1":              "",
		"/whoami?token=secret":                              "'token': it takes none",
		"/whoami?%0D%0A" + strings.Repeat("é", 5000) + "=1": "it takes none",
	} {
		w := httptest.NewRecorder()
		a.ServeHTTP(w, httptest.NewRequest(http.MethodGet, path, nil))
		got := w.Header().Get("Warning")
		if w.Code != http.StatusOK || !strings.Contains(got, want) || (got == "") != (want == "") || len(got) > 500 {
			t.Errorf("%.50s: got %d with the warning %q, want 200 and %q", path, w.Code, got, want)
		}
	}
}

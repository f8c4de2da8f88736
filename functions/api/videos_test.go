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

func TestAReadTakesOnlyWhatItLists(t *testing.T) {
	a := withSettings(t)
	for path, want := range map[string]string{
		"/videos/metadata?page=2":                           "'page': this route takes offset, limit, q, ids",
		"/videos/metadata?Limit=1&offset=0&q=a&ids[]=a&_=1": "",
		"/healthz?probe=1":                                  "",
		"/whoami?token=secret":                              "'token': this route takes none",
		"/whoami?%0D%0A" + strings.Repeat("é", 5000) + "=1": "this route takes none",
	} {
		w := httptest.NewRecorder()
		a.ServeHTTP(w, httptest.NewRequest(http.MethodGet, path, nil))
		got := w.Body.String()
		if (w.Code == http.StatusOK) != (want == "") || !strings.Contains(got, want) || len(got) > 500 {
			t.Errorf("%.50s: got %d %s, want %q", path, w.Code, got, want)
		}
	}
}

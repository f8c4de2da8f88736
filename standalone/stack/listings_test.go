package stack_test

import (
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"distributed-counter/internal/http/auth"
	"distributed-counter/internal/testing/race"
)

// request sends a request, and returns the answer and its body. It does not read a stream. Headers are "Name: value".
func request(t *testing.T, method, url, body string, headers ...string) (*http.Response, string) {
	t.Helper()
	req, err := http.NewRequestWithContext(t.Context(), method, "http://"+url, strings.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	for _, header := range headers {
		name, value, _ := strings.Cut(header, ": ")
		req.Header.Set(name, value)
	}
	req.Host = req.Header.Get("Host")
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	if strings.HasPrefix(resp.Header.Get("Content-Type"), "text/event-stream") {
		return resp, ""
	}
	text, err := io.ReadAll(resp.Body)
	if err != nil {
		t.Fatal(err)
	}
	return resp, string(text)
}

func eventually(t *testing.T, method, url string, want int) {
	t.Helper()
	for end := time.Now().Add(time.Minute); ; time.Sleep(50 * time.Millisecond) {
		if status, body := ask(t, method, url); status == want {
			return
		} else if time.Now().After(end) {
			t.Fatalf("%s %s: %d %s, want %d", method, url, status, body, want)
		}
	}
}

func TestPrivateListingsNeedAServerKey(t *testing.T) {
	race.SkipShort(t)
	t.Parallel()
	key, entry, err := auth.NewServerKey("shop")
	if err != nil {
		t.Fatal(err)
	}
	s := small(t, t.TempDir(),
		append([]string{"COUNTER_LISTINGS=private", "COUNTER_API_KEYS=" + entry, "MODE=dev"}, tokens...)...)
	at, _ := startInMemory(t, s)
	ann := signIn(t, s, &at, "ann")
	ann.write("PUT", "/likes/cat")
	ann.likes("cat")
	eventually(t, "GET", at.Page+"/videos/cat/likes", 200)

	for _, url := range []string{
		at.API + "/videos/metadata", at.API + "/dev/videos/metadata?q=a", at.API + "/videos/metadata?ids=cat",
		at.Page + "/videos/trending?window=all", at.Page + "/videos/trending/stream",
		at.Page + "/", at.Page + "/index.html", at.Page + "/v/cat", at.Page + "/generate",
	} {
		for credential, want := range map[string]int{"": 401, "Bearer no": 401, "Bearer " + ann.token: 403,
			"Bearer " + key: 200} {
			for _, method := range []string{"GET", "HEAD"} {
				resp, body := request(t, method, url, "", "Authorization: "+credential)
				caching := resp.Header.Get("Cache-Control")
				if resp.StatusCode != want || !strings.Contains(caching, "no-store") {
					t.Errorf("%s %s as %.12q: %s, %q, %.80s; want %d and no-store",
						method, url, credential, resp.Status, caching, body, want)
				}
			}
		}
	}
	resp, body := request(t, "GET", at.Page+"/", "", "Accept: text/html")
	if resp.StatusCode != 401 || !strings.Contains(body, "<script") {
		t.Errorf("a browser got %s %.80s, want 401 with the script that asks for a key", resp.Status, body)
	}
	for _, path := range []string{
		"/config.json", "/like-button.js", "/like-counter.js", "/docs", "/videos/likes?ids=cat",
		"/videos/likes/stream?ids=cat", "/videos/cat/badge.svg", "/videos/cat/likes/history", "/videos/cat/likes/sum",
	} {
		if resp, body := request(t, "GET", at.Page+path, ""); resp.StatusCode != 200 {
			t.Errorf("%s: %s %s, want it public", path, resp.Status, body)
		}
	}
	// Rankings are sent to rooms, as counts are. No client may name such a room as a video.
	resp, _ = request(t, "GET", at.Page+"/videos/likes/stream?id=%00trending%201min%20UTC%20now%2010", "")
	if resp.StatusCode != 400 {
		t.Errorf("a ranking's room as a video: %s, want 400", resp.Status)
	}
}

func TestTheSiteDecidesWhichVideosExist(t *testing.T) {
	race.SkipShort(t)
	t.Parallel()
	file := filepath.Join(t.TempDir(), "videos.json")
	at, stop := startInMemory(t, small(t, t.TempDir(), "COUNTER_VIDEO_IDS=[0-9]+"))
	for _, c := range []struct {
		method, path, body string
		want               int
	}{
		{"POST", "/videos/7/likes", "", 200},
		{"POST", "/videos/7%20pills/likes", "", 404},
		{"DELETE", "/videos/pills/likes", "", 404},
		{"POST", "/likes", `{"likes":[{"video":"7"},{"video":"8"}]}`, 200},
		{"POST", "/likes", `{"likes":[{"video":"7"},{"video":"x8"}]}`, 404},
		{"PUT", "/viewers/ann/likes/7", "", 202},
		{"PUT", "/viewers/ann/likes/pills", "", 404},
		{"DELETE", "/viewers/ann/likes/pills", "", 202},
	} {
		if a := insistOn(t, c.method, at.API+c.path, c.body); a.Status != c.want {
			t.Errorf("%+v: %d %s", c, a.Status, a.Body)
		}
	}
	stop()

	list := func(id string) {
		if err := os.WriteFile(file, []byte(`[{"id":"`+id+`","title":"A video"}]`), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	list("old")
	at, _ = startInMemory(t, small(t, t.TempDir(), "COUNTER_LISTED_ONLY=on", "COUNTER_VIDEOS_FILE="+file))
	eventually(t, "GET", at.API+"/videos/metadata", 200) // the API keeps this answer
	list("newer")
	eventually(t, "POST", at.API+"/videos/newer/likes", 200)
	eventually(t, "POST", at.API+"/videos/old/likes", 404)
	if _, body := ask(t, "GET", at.API+"/videos/metadata"); !strings.Contains(body, "newer") {
		t.Errorf("the list is %s, want the new one", body)
	}
}

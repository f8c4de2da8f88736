package web_test

import (
	"io/fs"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"

	"distributed-counter/internal/http/respond"
	"distributed-counter/web"
)

func read(t *testing.T, name string) string {
	t.Helper()
	text, err := fs.ReadFile(web.Page(), name)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// The HTML files of the video list and of a single video refer only to files in dist/.
// They load nothing from another host.
func TestPageIsWhole(t *testing.T) {
	for page, root := range map[string]string{"index.html": "./", "v/index.html": "../"} {
		text := read(t, page)
		links := regexp.MustCompile(`(?:src|href)="([^"]+)"`).FindAllStringSubmatch(text, -1)
		if len(links) < 3 {
			t.Fatalf("%s links to %d files, want at least 3 (icon, script, style sheet):\n%s", page, len(links), text)
		}
		for _, link := range links {
			name, relative := strings.CutPrefix(link[1], root)
			if !relative {
				t.Errorf("%s links to %s, want a relative address", page, link[1])
				continue
			}
			read(t, name)
		}
	}
}

// The scripts of a view are small when they are compressed for sending.
func TestScriptIsSmall(t *testing.T) {
	scripts, err := fs.Glob(web.Page(), "assets/*.js")
	if err != nil || len(scripts) == 0 {
		t.Fatalf("found the scripts %v (error %v), want at least one script", scripts, err)
	}
	always, charts := 0, 0
	for _, name := range scripts {
		switch {
		case strings.HasPrefix(name, "assets/overview-"): // for the overview, and for the chart of a video
			charts += compressed(read(t, name))
		case !strings.HasPrefix(name, "assets/generator-"):
			always += compressed(read(t, name))
		}
	}
	if most := 128_000; always >= most {
		t.Errorf("the scripts of every view are %d bytes compressed, want less than %d", always, most)
	}
	if most := 16_000; charts >= most {
		t.Errorf("the script of the charts is %d bytes compressed, want less than %d", charts, most)
	}
}

// compressed returns the number of bytes that the gateway sends for a script. The standard library's gzip would give
// another number with each version of Go.
func compressed(script string) int {
	request := httptest.NewRequest("GET", "/", nil)
	request.Header.Set("Accept-Encoding", "gzip")
	response := httptest.NewRecorder()
	respond.NewContent("text/javascript", "", []byte(script)).ServeHTTP(response, request)
	return response.Body.Len()
}

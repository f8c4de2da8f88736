package page_test

import (
	"net/url"
	"testing"
	"testing/fstest"

	"distributed-counter/gateway/internal/page"
)

// An address that a person types leads to its video, also below a proxy's prefix.
func TestTypedAddresses(t *testing.T) {
	files, err := page.New(fstest.MapFS{"index.html": {}, "v/index.html": {}}, false)
	if err != nil {
		t.Fatal(err)
	}
	for typed, want := range map[string]string{
		"/v/007/":         "/v/007",
		"/v/recipes/pie":  "/v/recipes%2Fpie",
		"/v/recipes/pie/": "/v/recipes%2Fpie",
		"/v//blog/a%20b/": "/v/%2Fblog%2Fa%20b%2F",
		"/v/news:a/b":     "/v/news:a%2Fb",

		"/v/https://example.com/blog/a/": "/v/https:%2F%2Fexample.com%2Fblog%2Fa%2F",
	} {
		base, _ := url.Parse("https://example.com/likes" + typed)
		if got, err := base.Parse(files.Redirect(typed)); err != nil || got.String() != "https://example.com/likes"+want {
			t.Errorf("%s leads to %v, %v; want %s", typed, got, err, want)
		}
	}
	for _, path := range []string{"/v/cat", "/v/a%2Fb", "/v/"} {
		if got := files.Redirect(path); got != "" {
			t.Errorf("%s leads to %s", path, got)
		}
	}
}

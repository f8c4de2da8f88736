package api

import (
	"net/http"
	"net/url"
	"testing"
)

// curl sends letters such as ü unescaped, also beside an encoded slash.
func TestEncodedSlashBesideUnescapedLetter(t *testing.T) {
	resourceOf := func(path string) *Route {
		u, err := url.ParseRequestURI(path)
		if err != nil {
			t.Fatal(err)
		}
		route, _ := new(API).route(http.MethodPost, u)
		return route
	}
	got, want := resourceOf("/videos/ü%2Fb/likes"), resourceOf("/videos/%C3%BC%2Fb/likes")
	if got.name != want.name || want.name == resourceOf("/videos/a/b/likes").name {
		t.Errorf("the path names %q, want %q", got.name, want.name)
	}
}

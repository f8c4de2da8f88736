package server

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"distributed-counter/internal/http/reference"
)

// The manual's tables name every route, every other path, and every event of a stream. /docs has the rest.
func TestManualNamesRoutesAndEvents(t *testing.T) {
	var names []string
	for _, r := range reference.Requests() {
		names = append(names, r.Method+" "+r.Path)
	}
	for _, route := range slices.Concat(routes, []route{viewerRoute}, ownRoutes) {
		r := route.request()
		names = append(names, r.Method+" "+r.Path)
	}
	for _, match := range regexp.MustCompile(`case path == "([^"]+)"`).FindAllStringSubmatch(textOf(t, "http.go"), -1) {
		if !slices.Contains(names, "GET "+match[1]) {
			names = append(names, match[1])
		}
	}
	for _, channel := range reference.Channels() {
		if strings.HasSuffix(channel.Address, "/stream") {
			for _, message := range channel.Messages {
				names = append(names, message.Name)
			}
		}
	}
	wantNamed(t, "docs/reference/http.md", names)
}

func TestManualNamesThePublicTopics(t *testing.T) {
	var names []string
	for _, channel := range reference.Channels() {
		if !strings.HasPrefix(channel.Address, "/") {
			names = append(names, channel.Address)
		}
	}
	wantNamed(t, "docs/reference/topics.md", names)
}

// wantNamed checks that a page has each name as code.
func wantNamed(t *testing.T, page string, names []string) {
	t.Helper()
	if len(names) == 0 {
		t.Fatal("there are no names to look for")
	}
	text := textOf(t, "../../"+page)
	for _, name := range names {
		if !strings.Contains(text, "`"+name+"`") {
			t.Errorf("%s lacks `%s`", page, name)
		}
	}
}

func textOf(t *testing.T, file string) string {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

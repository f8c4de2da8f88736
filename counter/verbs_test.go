package main

import (
	"strings"
	"testing"
)

func TestManualHasEveryVerb(t *testing.T) {
	_, help, _ := execute(t, nil, "--help")
	_, verbs, found := strings.Cut(help, "Available Commands:\n")
	if !found {
		t.Fatalf("the help lists no verbs:\n%s", help)
	}
	verbs, _, _ = strings.Cut(verbs, "\n\n")
	page := fromManual(t, "reference/counter.md")
	for line := range strings.Lines(verbs) {
		verb := strings.Fields(line)[0]
		if !strings.Contains(page, "`"+verb+"`") {
			t.Errorf("docs/reference/counter.md lacks the verb %s", verb)
		}
	}
}

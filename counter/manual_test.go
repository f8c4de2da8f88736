package main

import (
	"strings"
	"testing"
)

func TestManualNamesEveryCommand(t *testing.T) {
	table, _, _ := strings.Cut(fromManual(t, "reference/commands.md"), "\n## ")
	for _, cmd := range newRoot(&console{}).Commands() {
		if !cmd.Hidden && !strings.Contains(table, "`"+cmd.Name()+"`") {
			t.Errorf("the table in docs/reference/commands.md lacks the command %s", cmd.Name())
		}
	}
}

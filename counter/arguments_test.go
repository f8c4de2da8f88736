package main

import (
	"strings"
	"testing"
)

func TestWrongArgumentsAreNamed(t *testing.T) {
	faults := map[string]string{
		"backup":                     "missing FILE or FOLDER",
		"backfill":                   "missing FILE",
		"check-backup":               "missing FILE",
		"erase":                      "missing VIDEO",
		"import":                     "missing FILE",
		"inspect":                    "missing VIDEO",
		"merge":                      "missing OLD and NEW",
		"merge a":                    "missing NEW",
		"restore":                    "missing FILE",
		"restore-history":            "missing FILE",
		"save-history":               "missing FILE",
		"server health":              "missing ADDRESS",
		"ticket":                     "missing VIDEO",
		"token":                      "missing VIEWER",
		"status now":                 `unexpected argument "now"`,
		"merge a b c d":              `unexpected argument "c"`,
		"backfill a b c":             `unexpected argument "c"`,
		"import --pairs --abandon a": `unexpected argument "a"`,
	}
	for line, want := range faults {
		status, _, errOut := execute(t, []string{"KAFKA_BROKERS=127.0.0.1:1"}, strings.Fields(line)...)
		if status != exitUnknown || !strings.Contains(errOut, ": "+want+"; usage: counter ") {
			t.Errorf("counter %s: status %d, errors %q, want %s", line, status, errOut, want)
		}
	}
	for _, verb := range newRoot(&console{}).Commands() {
		if verb.ValidateArgs(nil) != nil && faults[verb.Name()] == "" {
			t.Errorf("counter %s needs an argument: add it to this test", verb.Name())
		}
	}
}

func TestEveryVerbIsInAGroup(t *testing.T) {
	for _, verb := range newRoot(&console{}).Commands() {
		if !verb.Hidden && verb.GroupID == "" {
			t.Errorf("counter %s is in no group of the help: add it with addGroup", verb.Name())
		}
	}
}

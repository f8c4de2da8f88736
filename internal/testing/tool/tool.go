// Package tool decides what a test does when a program that it needs is not installed.
package tool

import (
	"os"
	"os/exec"
	"testing"
)

// Missing ends a test that lacks a program. It skips the test, but fails it if CI=true,
// because nobody reads the skips of a run that passes.
func Missing(t testing.TB, what string) {
	t.Helper()
	if os.Getenv("CI") == "true" {
		t.Fatalf("%s is missing, and CI=true forbids skipping this test: install it", what)
	}
	t.Skipf("not tested: %s is missing", what)
}

// Promtool returns the path of Prometheus's promtool, from the variable PROMTOOL or from PATH.
// If there is none, it calls [Missing].
func Promtool(t testing.TB) string {
	t.Helper()
	if path := os.Getenv("PROMTOOL"); path != "" {
		return path
	}
	path, err := exec.LookPath("promtool")
	if err != nil {
		Missing(t, "promtool (package prometheus)")
	}
	return path
}

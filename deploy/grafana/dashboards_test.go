package main

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// Grafana loads the JSON files that are checked in, so these files must match what the Go code generates.
func TestDashboardsAreWritten(t *testing.T) {
	for name, d := range dashboards {
		want, err := d.encode()
		if err != nil {
			t.Fatal(err)
		}
		if got, err := os.ReadFile(filepath.Join("dashboards", name)); err != nil || !bytes.Equal(got, want) {
			t.Errorf("dashboards/%s differs from its source (%v): run go run ./deploy/grafana, and commit it", name, err)
		}
	}
}

// Each panel has a title, a unit and a description, so that an operator needs no other
// documentation. A test in standalone/stack checks that the panels' queries return data.
func TestPanelsAreComplete(t *testing.T) {
	for name, d := range dashboards {
		for _, r := range d.rows {
			width := 0
			for _, p := range r.panels {
				width += p.width
				if p.title == "" || !strings.HasSuffix(p.text, ".") || (p.kind != markdown && (p.unit == "" || len(p.lines) == 0)) {
					t.Errorf("%s: panel %q needs a title, a unit, a query, and a text ending in a period",
						name, p.title)
				}
			}
			if width != 24 {
				t.Errorf("%s: the row that begins with panel %q has width %d, want 24", name, r.panels[0].title, width)
			}
		}
	}
}

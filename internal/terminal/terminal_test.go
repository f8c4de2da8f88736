package terminal_test

import (
	"bytes"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"distributed-counter/internal/terminal"
)

func grid() *terminal.Grid {
	g := &terminal.Grid{Columns: []terminal.Column{{Name: "VIDEO", Cut: true}, {Name: "LIKES", Right: true}, {Name: "STATE", Spare: 1}, {Name: "WHERE", Spare: 2}}}
	g.Add("a-video-with-a-long-name", "7", "open", "partition 2")
	g.Add("東京\x1b[31m", "12345", "", "partition 0")
	return g
}

// On a narrow screen, the ends of video ids are cut off. If that is not enough, columns are left out.
// Numbers are never cut.
func TestGridFitsTheScreen(t *testing.T) {
	for columns, want := range map[int]string{
		80: `
VIDEO                     LIKES  STATE  WHERE
a-video-with-a-long-name      7  open   partition 2
東京?[31m                 12345         partition 0`,
		46: `
VIDEO               LIKES  STATE  WHERE
a-video-with-a-lo…      7  open   partition 2
東京?[31m           12345         partition 0`,
		33: `
VIDEO               LIKES  STATE
a-video-with-a-lo…      7  open
東京?[31m           12345`,
	} {
		s := terminal.Screen{Columns: columns}
		if diff := cmp.Diff(strings.Split(want[1:], "\n"), grid().Lines(s)); diff != "" {
			t.Errorf("%d columns (-want +got):\n%s", columns, diff)
		}
	}
}

func TestColors(t *testing.T) {
	s := terminal.Screen{Columns: 80, Colors: true}
	if got := s.Paint(terminal.Red, "x"); got != "\x1b[31mx\x1b[0m" {
		t.Errorf("with colors: got %q, want a red x", got)
	}
	if got := (terminal.Screen{}).Paint(terminal.Red, "x"); got != "x" {
		t.Errorf("without colors: got %q, want x", got)
	}
	if s := terminal.ScreenOf(new(bytes.Buffer), func(string) string { return "" }); s.Colors || s.Terminal {
		t.Errorf("the screen of a buffer is %+v, want one that is not a terminal and has no colors", s)
	}
}

func TestWrap(t *testing.T) {
	s := terminal.Screen{Columns: 41}
	got := s.Wrap("the disk of the data folder is full: free space, then counting goes on by itself", 4)
	want := []string{"the disk of the data folder is full:", "    free space, then counting goes on by", "    itself"}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
	for _, line := range s.Wrap(strings.Repeat("x", 100)+" y", 0) {
		if terminal.Width(line) > 40 {
			t.Errorf("%q is wider than the screen", line)
		}
	}
}

// A grid makes a column as wide as its widest cell, so that cell must not be shortened.
func TestFitAgreesWithWidth(t *testing.T) {
	for _, text := range []string{"किताब", "தமிழ்", "น้ำ", "👍🏽 ok", "🇩🇪 de"} {
		whole := terminal.Width(text)
		if got := terminal.Fit(text, whole); got != text {
			t.Errorf("%q in its own width: got %q", text, got)
		}
		for width := range whole + 3 {
			if got := terminal.Fit(text, width); terminal.Width(got) != width {
				t.Errorf("%q in %d columns: got %q, which takes %d", text, width, got, terminal.Width(got))
			}
		}
	}
}

func TestFit(t *testing.T) {
	for _, tc := range []struct {
		text  string
		width int
		want  string
	}{
		{"東京タワー", 6, "東京… "}, {"⚡", 3, "⚡ "}, {"Привет", 6, "Привет"}, {"cat", 1, "…"}, {"cat", 0, ""},
	} {
		if got := terminal.Fit(tc.text, tc.width); got != tc.want {
			t.Errorf("%q in %d columns: got %q, want %q", tc.text, tc.width, got, tc.want)
		}
	}
}

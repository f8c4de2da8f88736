package terminal

import (
	"io"
	"os"
	"strings"

	"github.com/jedib0t/go-pretty/v6/text"
	"golang.org/x/term"
)

// Color is an escape sequence that makes a text stand out on a terminal that has colors.
type Color string

// These are the available colors. A text must make sense without its colors.
const (
	NoColor Color = ""
	Bold    Color = "\x1b[1m"
	Dim     Color = "\x1b[2m"
	Red     Color = "\x1b[31m"
	Green   Color = "\x1b[32m"
	Yellow  Color = "\x1b[33m"
)

const colorOff = "\x1b[0m"

// Screen describes the terminal or file for which a text is laid out.
type Screen struct {
	Columns int // at least 40
	Rows    int // 0 unless the screen is a terminal
	Colors  bool
	// Terminal is false if the text goes to a file or to another program.
	Terminal bool
}

const (
	fileColumns = 140 // the width of text in a file
	minColumns  = 40  // the least width that text is laid out for, even on a narrower terminal
)

// ScreenOf returns the screen that w writes to. The screen has colors if w is a
// terminal that supports them, and NO_COLOR is not set (https://no-color.org).
func ScreenOf(w io.Writer, getenv func(string) string) Screen {
	file, ok := w.(*os.File)
	if !ok || !term.IsTerminal(int(file.Fd())) {
		return Screen{Columns: fileColumns}
	}
	s := Screen{Columns: 80, Rows: 24, Terminal: true, Colors: getenv("NO_COLOR") == "" && getenv("TERM") != "dumb"}
	if width, height, err := term.GetSize(int(file.Fd())); err == nil && width > 0 {
		s.Columns, s.Rows = max(width, minColumns), height
	}
	return s
}

// Paint returns the text in the color c. If the screen has no colors, it returns the text unchanged.
func (s Screen) Paint(c Color, words string) string {
	if !s.Colors || c == NoColor || words == "" {
		return words
	}
	return string(c) + words + colorOff
}

// Wrap returns a text as lines that fit on the screen. It breaks between words; only a word
// that is longer than a line is cut. The argument indent is the number of spaces before each
// line except the first. The first line is not indented, but leaves room for a prefix
// of that many columns, which the caller may add.
func (s Screen) Wrap(words string, indent int) []string {
	width := max(s.Columns-1-indent, minColumns/2)
	lines := strings.Split(text.WrapSoft(strings.Join(strings.Fields(words), " "), width), "\n")
	for i := range lines {
		lines[i] = strings.TrimRight(lines[i], " ") // the library pads them
		if i > 0 {
			lines[i] = strings.Repeat(" ", indent) + lines[i]
		}
	}
	return lines
}

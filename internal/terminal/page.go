package terminal

import (
	"fmt"
	"io"
	"strings"
)

// Page is a text that is updated in place on a terminal. In a file or a pipe,
// each new version of the text is written below the previous version.
type Page struct {
	to     io.Writer
	getenv func(string) string
	began  bool
}

// Escape sequences.
const (
	otherScreen = "\x1b[?1049h\x1b[?25l" // switches to the alternate screen and hides the cursor
	backAgain   = "\x1b[?25h\x1b[?1049l" // shows the cursor and switches back to the normal screen
	topLeft     = "\x1b[H"
	restOfLine  = "\x1b[K"
	restOfPage  = "\x1b[J"
)

// NewPage returns a page that is written to w.
func NewPage(w io.Writer, getenv func(string) string) *Page { return &Page{to: w, getenv: getenv} }

// Show replaces the text of the page. Lines that do not fit are left out.
func (p *Page) Show(lines func(Screen) []string) error {
	s := ScreenOf(p.to, p.getenv) // the terminal's size may have changed
	text := lines(s)
	var b strings.Builder
	if s.Terminal {
		if !p.began {
			b.WriteString(otherScreen)
			p.began = true
		}
		b.WriteString(topLeft)
		text = text[:min(len(text), max(s.Rows-1, 1))]
		b.WriteString(strings.Join(text, restOfLine+"\r\n"))
		b.WriteString(restOfLine + restOfPage)
	} else {
		b.WriteString(strings.Join(text, "\n") + "\n\n")
	}
	if _, err := io.WriteString(p.to, b.String()); err != nil {
		return fmt.Errorf("show page: %w", err)
	}
	return nil
}

// Close restores the terminal.
func (p *Page) Close() {
	if p.began {
		_, _ = io.WriteString(p.to, backAgain)
	}
}

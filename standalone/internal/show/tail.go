package show

import (
	"bytes"
	"io"
	"slices"
	"strings"
	"sync"
	"time"
)

// Tail holds back a log: it keeps the newest lines until [Tail.End] writes them. It is
// safe for concurrent use.
type Tail struct {
	to io.Writer

	mu      sync.Mutex // guards the rest
	lines   []tailLine
	dropped int  // lines that were not kept
	ended   bool // whether End has been called; if so, Write passes lines on at once
}

type tailLine struct {
	at   time.Time
	text string
}

// maxTail is the maximum number of lines that a Tail keeps. A full Tail drops its oldest lines.
const maxTail = 200

// NewTail returns a Tail that writes nothing to the given writer until [Tail.End] is called.
func NewTail(to io.Writer) *Tail { return &Tail{to: to} }

// Write adds one or more complete lines, as a slog.Handler writes them.
func (t *Tail) Write(p []byte) (int, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.ended {
		return t.to.Write(p)
	}
	for line := range bytes.Lines(p) {
		t.lines = append(t.lines, tailLine{time.Now(), strings.TrimRight(string(line), "\r\n")})
	}
	if more := len(t.lines) - maxTail; more > 0 {
		t.lines = slices.Delete(t.lines, 0, more)
		t.dropped += more
	}
	return len(p), nil
}

// Last returns the last n lines, but leaves out any line that was added at or before the given time.
func (t *Tail) Last(n int, after time.Time) []string {
	t.mu.Lock()
	defer t.mu.Unlock()
	var last []string
	for _, line := range t.lines[max(0, len(t.lines)-n):] {
		if line.at.After(after) {
			last = append(last, line.text)
		}
	}
	return last
}

// End writes the lines that were kept. From then on, [Tail.Write] passes lines on at once.
func (t *Tail) End() {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.ended {
		return
	}
	t.ended = true
	if t.dropped > 0 {
		_, _ = io.WriteString(t.to, "… earlier lines of the log were not kept\n")
	}
	for _, line := range t.lines {
		_, _ = io.WriteString(t.to, line.text+"\n")
	}
	t.lines = nil
}

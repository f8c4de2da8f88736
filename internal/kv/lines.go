package kv

import (
	"bytes"
	"fmt"
	"io"
)

// MaxLine bounds a line in a copy of a history. The longest has the state, in hex, which grows by up to 2 MB a year.
const MaxLine = 128 << 20

// LimitLines returns a reader of a copy's text that fails as soon as a line is longer than MaxLine.
func LimitLines(text io.Reader) io.Reader { return &lineLimiter{text: text} }

type lineLimiter struct {
	text   io.Reader
	length int // of the present line so far
}

func (l *lineLimiter) Read(p []byte) (int, error) {
	n, err := l.text.Read(p)
	if _, begun, found := bytes.CutLast(p[:n], []byte{'\n'}); found {
		l.length = len(begun)
	} else {
		l.length += n
	}
	if l.length > MaxLine {
		return n, fmt.Errorf("a line has more than %d MiB", MaxLine>>20)
	}
	return n, err
}

// Package text reads text as editors, shells and spreadsheets save it, and turns it into valid UTF-8.
//
// It never guesses an encoding: bytes in Windows-1252, for example, are an error that names their line.
package text

import (
	"fmt"
	"io"
	"unicode/utf8"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// Error describes bytes that are not text.
type Error struct {
	Line  int    // the first line is 1
	Cause string // what is wrong, and what to do
}

// Error implements the interface error.
func (e *Error) Error() string { return fmt.Sprintf("line %d: %s", e.Line, e.Cause) }

// NewReader returns a reader of the text in r, as UTF-8 without a byte order mark. The text is in UTF-8, with or
// without a mark, or in UTF-16 with a mark. Line ends stay as they are. At a NUL or at bytes that are not UTF-8, the
// reader returns an [*Error], after all the text before it. Half of a character in UTF-16 becomes U+FFFD.
func NewReader(r io.Reader) io.Reader { return NewLenientReader(r, nil) }

// NewLenientReader is like [NewReader], but replaces bytes that are not UTF-8 by U+FFFD, and tells warn.
func NewLenientReader(r io.Reader, warn func(error)) io.Reader {
	decoded := transform.NewReader(r, unicode.BOMOverride(transform.Nop))
	return transform.NewReader(decoded, &checker{line: 1, warn: warn})
}

// A checker copies decoded text, and names the line of a fault, which the decoder does not do.
type checker struct {
	transform.NopResetter
	line int
	warn func(error) // nil unless the reader is lenient
}

func (c *checker) Transform(dst, src []byte, atEOF bool) (written, read int, err error) {
	for read < len(src) {
		if b := src[read]; b > '\n' && b < utf8.RuneSelf && written < len(dst) { // nearly all text
			dst[written] = b
			written++
			read++
			continue
		}
		char, size := utf8.DecodeRune(src[read:])
		switch {
		case len(dst)-written < utf8.UTFMax:
			return written, read, transform.ErrShortDst
		case char == '\n':
			c.line++
		case char == 0:
			return written, read, c.fault("a NUL character, as in a binary file, in UTF-32, or in UTF-16 without a byte order mark")
		case char != utf8.RuneError:
		case !atEOF && !utf8.FullRune(src[read:]):
			return written, read, transform.ErrShortSrc
		case size == 1:
			err = c.damaged(fmt.Sprintf("the byte 0x%02X is not UTF-8, but perhaps Windows-1252", src[read]))
		}
		if err != nil {
			break
		}
		written += utf8.EncodeRune(dst[written:], char)
		read += size
	}
	return written, read, err
}

func (c *checker) fault(cause string) error {
	return &Error{c.line, cause + ": save the text as UTF-8"}
}

func (c *checker) damaged(cause string) error {
	if c.warn == nil {
		return c.fault(cause)
	}
	c.warn(c.fault(cause))
	return nil
}

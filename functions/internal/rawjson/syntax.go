package rawjson

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"
	"unicode/utf8"
)

// ErrEndsEarly is the cause of a [SyntaxError] if the text is valid as far as it goes.
var ErrEndsEarly = errors.New("the text ends early")

// SyntaxError returns nil for valid JSON, and otherwise an error with the line, the cause and the text before it.
// The text is UTF-8, and begins in line firstLine.
func SyntaxError(text []byte, firstLine int) error {
	if json.Valid(text) {
		return nil
	}
	at := firstInvalid(text)
	line := firstLine + bytes.Count(text[:at], []byte("\n"))
	if at == len(text) {
		return fmt.Errorf("line %d: %w", line, ErrEndsEarly)
	}
	c, _ := utf8.DecodeRune(text[at:])
	before := bytes.TrimRight(text[:at], Space)
	cause := fmt.Sprintf("unexpected %q", c)
	switch {
	case (c == ']' || c == '}') && bytes.HasSuffix(before, []byte(",")):
		cause = fmt.Sprintf("an extra comma before %q", c)
	case c == '{' && bytes.HasSuffix(before, []byte("}")):
		cause = "no comma before '{'"
	case c < ' ' && endsInString(text[:at]):
		cause += " within quotes"
	case strings.ContainsRune("'‘“”„", c):
		cause += " in place of a straight double quote"
	}
	if len(before) > 0 {
		cause += fmt.Sprintf(", after %#q", bytes.ToValidUTF8(before[max(len(before)-30, 0):], nil))
	}
	return fmt.Errorf("line %d: %s", line, cause)
}

// firstInvalid returns the index of the first byte with which no valid JSON goes on, or the length of the text.
// The offsets of encoding/json's errors differ by a few bytes between versions of Go. So from such an offset on, this
// function passes the text to a decoder byte by byte, and sees where it stops.
func firstInvalid(text []byte) int {
	if rest := bytes.TrimLeft(text, Space); len(rest) > 0 && (rest[0] == ',' || rest[0] == ':') {
		return len(text) - len(rest) // a decoder may read past a separator before it refuses it
	}
	source := &trickle{text: text}
	if syntax, is := errors.AsType[*json.SyntaxError](json.Unmarshal(text, new(json.RawMessage))); is {
		source.from = int(syntax.Offset) - 16 // it may be the end of a character or of two escapes
	}
	decoder := json.NewDecoder(source)
	err := decoder.Decode(new(json.RawMessage))
	switch {
	case err == nil: // a whole value, after which only space may follow
		return len(text) - len(bytes.TrimLeft(text[decoder.InputOffset():], Space))
	case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF):
		return len(text)
	}
	return source.given - 1
}

// trickle is a reader that gives one byte at a time, once it has reached the index from.
type trickle struct {
	text        []byte
	from, given int
}

func (t *trickle) Read(p []byte) (int, error) {
	if t.given == len(t.text) {
		return 0, io.EOF
	}
	n := copy(p, t.text[t.given:max(t.from, t.given+1)])
	t.given += n
	return n, nil
}

// endsInString reports whether the beginning of valid JSON ends between a string's quotes.
func endsInString(text []byte) bool {
	quoted := false
	for i := 0; i < len(text); i++ {
		switch text[i] {
		case '"':
			quoted = !quoted
		case '\\':
			i++
		}
	}
	return quoted
}

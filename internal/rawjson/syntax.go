package rawjson

import (
	"bytes"
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"io"
	"strings"
	"unicode/utf8"
)

// SyntaxError returns nil for valid JSON in UTF-8, and otherwise the error of [Unexpected].
func SyntaxError(text []byte) error {
	d := jsontext.NewDecoder(bytes.NewBuffer(text), Options()...)
	_, err := d.ReadValue()
	rest := bytes.TrimLeft(text[d.InputOffset():], Space)
	at := len(text) - len(rest)
	switch syntax, is := errors.AsType[*jsontext.SyntacticError](err); {
	case err == nil && len(rest) == 0:
		return nil
	case errors.Is(err, io.ErrUnexpectedEOF):
		at = len(text)
	case is:
		at = int(syntax.ByteOffset)
	}
	return Unexpected(text, at, 1)
}

// Unexpected describes the fault at which a decoder has stopped: its line, its cause and the text before it. The text
// begins in line firstLine.
func Unexpected(text []byte, at, firstLine int) error {
	if at < len(text) && text[at] == ',' { // the decoder may blame a last comma, or the bracket after it
		if rest := bytes.TrimLeft(text[at+1:], Space); bytes.IndexAny(rest, "]}") == 0 {
			at = len(text) - len(rest)
		}
	}
	line := firstLine + bytes.Count(text[:at], []byte("\n"))
	if at == len(text) {
		return fmt.Errorf("line %d: the text ends early", line)
	}
	c, _ := utf8.DecodeRune(text[at:])
	before := bytes.TrimRight(text[:at], Space)
	cause := fmt.Sprintf("unexpected %q", c)
	switch {
	case (c == ']' || c == '}') && bytes.HasSuffix(before, []byte(",")):
		cause = fmt.Sprintf("an extra comma before %q", c)
	case c == '{' && bytes.HasSuffix(before, []byte("}")):
		cause = "no comma before '{'"
	case strings.ContainsRune("\t\r\n", c): // anywhere else, these are white space
		cause += " within quotes"
	case strings.ContainsRune("'‘“”„", c):
		cause += " in place of a straight double quote"
	}
	if len(before) > 0 {
		cause += fmt.Sprintf(", after %#q", bytes.ToValidUTF8(before[max(len(before)-30, 0):], nil))
	}
	return fmt.Errorf("line %d: %s", line, cause)
}

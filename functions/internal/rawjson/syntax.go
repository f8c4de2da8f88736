package rawjson

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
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
	// The NUL is never valid. So the error is always about a byte, even if the text merely ends early.
	var syntax *json.SyntaxError
	if err := json.Unmarshal(append(text[:len(text):len(text)], 0), new(json.RawMessage)); !errors.As(err, &syntax) {
		return err
	}
	at := min(int(syntax.Offset)-1, len(text))
	line := firstLine + bytes.Count(text[:at], []byte("\n"))
	if at == len(text) {
		return fmt.Errorf("line %d: %w", line, ErrEndsEarly)
	}
	c, _ := utf8.DecodeRune(text[at:]) // encoding/json would quote only its first byte
	before := bytes.TrimRight(text[:at], Space)
	cause := fmt.Sprintf("unexpected %q", c)
	switch {
	case (c == ']' || c == '}') && bytes.HasSuffix(before, []byte(",")):
		cause = fmt.Sprintf("an extra comma before %q", c)
	case c == '{' && bytes.HasSuffix(before, []byte("}")):
		cause = "no comma before '{'"
	case strings.HasSuffix(syntax.Error(), "in string literal"):
		cause += " within quotes"
	case strings.ContainsRune("'‘“”„", c):
		cause += " in place of a straight double quote"
	}
	if len(before) > 0 {
		cause += fmt.Sprintf(", after %#q", bytes.ToValidUTF8(before[max(len(before)-30, 0):], nil))
	}
	return fmt.Errorf("line %d: %s", line, cause)
}

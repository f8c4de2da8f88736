package api

import (
	"errors"
	"fmt"
	"net/http"
	"strings"

	"distributed-counter/likes"
)

// keyHint is appended to each error message about a malformed key.
const keyHint = `: send 1 to 64 printable ASCII characters in double quotes, as in Idempotency-Key: "8e03978e-40d5"`

// requestKey returns the idempotency key of a request, or nil if it has none.
func requestKey(h http.Header) ([]byte, error) {
	values := h["Idempotency-Key"]
	switch len(values) {
	case 0:
		return nil, nil
	case 1:
	default:
		return nil, problem{status: http.StatusBadRequest,
			detail: fmt.Sprintf("%d Idempotency-Key headers: send one, since a request is one like", len(values))}
	}
	text, err := parseKey(strings.Trim(values[0], " \t"))
	if err != nil {
		return nil, problem{status: http.StatusBadRequest, detail: "Idempotency-Key " + err.Error() + keyHint}
	}
	key := []byte(text)
	if err := likes.CheckKey(key); err != nil {
		return nil, problem{status: http.StatusBadRequest, detail: err.Error() + keyHint}
	}
	return key, nil
}

// Errors of parseKey.
var (
	errKeyQuote  = errors.New("has no closing quote")
	errKeyEscape = errors.New("has a backslash that is not followed by a quote or a backslash")
	errKeyAfter  = errors.New("has something after the closing quote")
	errKeySpaces = errors.New("has a space, quote, comma, semicolon or backslash outside of quotes")
)

// parseKey returns the key in an Idempotency-Key header. The header holds either the bare key, or a
// quoted string (RFC 8941, section 3.3.3) without parameters. A comma is accepted only within
// quotes, because a comma outside quotes may mean that a proxy has joined two headers.
func parseKey(header string) (string, error) {
	quoted, found := strings.CutPrefix(header, `"`)
	if !found {
		if strings.ContainsAny(header, " \t\",;\\") {
			return "", errKeySpaces
		}
		return header, nil
	}
	var key strings.Builder
	for i := 0; i < len(quoted); i++ {
		c := quoted[i]
		if c == '"' {
			if i+1 < len(quoted) {
				return "", errKeyAfter
			}
			return key.String(), nil
		}
		if c == '\\' {
			if i++; i == len(quoted) || quoted[i] != '"' && quoted[i] != '\\' {
				return "", errKeyEscape
			}
			c = quoted[i]
		}
		key.WriteByte(c)
	}
	return "", errKeyQuote
}

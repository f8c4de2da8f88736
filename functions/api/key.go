package api

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"distributed-counter/internal/http/respond"
	"distributed-counter/likes"
)

// maxKey is the length of the longest key that the API accepts, in bytes.
const maxKey = 256

// keyHint is appended to each error message about a malformed key.
const keyHint = `: send 1 to 256 printable ASCII characters in double quotes, as in Idempotency-Key: "8e03978e-40d5"`

// requestKey returns the idempotency key of a request, or nil if it has none.
func requestKey(h http.Header) ([]byte, error) {
	values := h["Idempotency-Key"]
	switch len(values) {
	case 0:
		if hasMisnamedKey(h) {
			return nil, respond.NewError(http.StatusBadRequest, "only the header Idempotency-Key has an effect"+keyHint)
		}
		return nil, nil
	case 1:
	default:
		return nil, respond.NewError(http.StatusBadRequest,
			fmt.Sprintf("%d Idempotency-Key headers: send one, since a request is one like", len(values)))
	}
	text, err := parseKey(strings.Trim(values[0], " \t"))
	if err != nil {
		return nil, respond.NewError(http.StatusBadRequest, "Idempotency-Key "+err.Error()+keyHint)
	}
	key, err := storedKey([]byte(text))
	if err != nil {
		return nil, respond.NewError(http.StatusBadRequest, err.Error()+keyHint)
	}
	return key, nil
}

// hasMisnamedKey reports whether a key came in another header, so that a repeated request would count twice.
func hasMisnamedKey(h http.Header) bool {
	return len(h["X-Idempotency-Key"])+len(h["Idempotency_key"]) > 0
}

// storedKey checks a client's key, and returns the key for its record. A key that is too long for a record is
// replaced by its SHA-256 in lowercase hex, which just fits. That rule must never change, since a like and its
// repetition may reach different releases.
func storedKey(key []byte) ([]byte, error) {
	if likes.CheckKey(key) == nil {
		return key, nil
	}
	const form = "the idempotency key is not 1 to 256 printable ASCII characters"
	if len(key) == 0 || len(key) > maxKey {
		return nil, fmt.Errorf("%s: it has %d bytes", form, len(key))
	}
	if i := slices.IndexFunc(key, func(b byte) bool { return b < ' ' || b > '~' }); i >= 0 {
		return nil, fmt.Errorf("%s: byte %d is 0x%02x", form, i, key[i])
	}
	sum := sha256.Sum256(key)
	return hex.AppendEncode(nil, sum[:]), nil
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

package auth

import (
	"errors"
	"fmt"
	"net/http"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Anonymous says what callers without a server key may write.
type Anonymous string

// The values of COUNTER_ANONYMOUS. The empty string means Open.
const (
	Open   Anonymous = "open"   // everything
	Single Anonymous = "single" // one like per request
	Off    Anonymous = "off"    // nothing
)

// Permit returns a [Refusal] unless the caller may write. The argument 'single' says that the request is one
// like. A viewer may do no more than an anonymous caller, since these writes are not tied to a viewer.
func (a Anonymous) Permit(c Caller, single bool) error {
	if c.Server != "" || a == Open || a == "" || a == Single && single {
		return nil
	}
	rule := "likes need a server key here (COUNTER_ANONYMOUS is off)"
	if a == Single {
		rule = "batches and unlikes need a server key here (COUNTER_ANONYMOUS is single)"
	}
	if c.Viewer != "" {
		return Refusal{Status: http.StatusForbidden,
			Detail: rule + ", and a viewer's token is none: send this request from your server, with its key"}
	}
	return missing(rule + ": send a key of COUNTER_API_KEYS, as Authorization: Bearer KEY")
}

// MaxViewer is the length of the longest viewer id, in bytes.
const MaxViewer = 64

// me stands for the holder of the token, in a path.
const me = "me"

// CheckViewer returns an error unless id is a viewer id that a path can name.
func CheckViewer(id string) error {
	switch {
	case id == "" || len(id) > MaxViewer:
		return fmt.Errorf("a viewer id has 1 to %d bytes, not %d", MaxViewer, len(id))
	// JSON turns all invalid text into RuneError, which would make two viewers one.
	case strings.ContainsFunc(id, func(r rune) bool { return r == utf8.RuneError || unicode.IsControl(r) }):
		return errors.New("a viewer id is UTF-8 without control characters")
	case id == me || id == "." || id == "..":
		return fmt.Errorf("%q cannot be a viewer id, since it has another meaning in a path", id)
	}
	return nil
}

// Viewer returns the viewer for whom a caller acts, or a [Refusal]. The argument 'named' is the decoded segment
// of the path. A token's holder names "me" or their own id. A server may name any viewer, and so may
// everybody if v is not [Verifier.Configured].
func (v *Verifier) Viewer(c Caller, named string) (string, error) {
	switch {
	case c.Viewer != "" && (named == me || named == c.Viewer):
		return c.Viewer, nil
	case c.Viewer != "":
		return "", Refusal{Status: http.StatusForbidden,
			Detail: "a token acts for its own viewer only: use /viewers/me"}
	case c.Server == "" && v.Configured():
		return "", missing("this request needs a viewer's token or a server key: send it as Authorization: Bearer …")
	case named == me:
		return "", Refusal{Status: http.StatusBadRequest,
			Detail: "'me' stands for the holder of a token, and this request has none: name the viewer in the path"}
	}
	if err := CheckViewer(named); err != nil {
		return "", Refusal{Status: http.StatusBadRequest, Detail: err.Error()}
	}
	return named, nil
}

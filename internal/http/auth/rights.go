package auth

import (
	"errors"
	"net/http"

	"distributed-counter/internal/format/pairs"
)

// Anonymous says what callers without a server key may write.
type Anonymous string

// The values of COUNTER_ANONYMOUS. The empty string means Open.
const (
	Open   Anonymous = "open"   // everything
	Single Anonymous = "single" // one like per request
	Off    Anonymous = "off"    // nothing
)

// Restricts reports whether some writes need a server key. Viewers then need credentials, too: under a name that
// nobody checks, anybody could read and take back the likes of others.
func (a Anonymous) Restricts() bool { return a != Open && a != "" }

// Permit returns a [Refusal] unless the caller may write. The argument 'single' says that the request is one
// like. A viewer may do no more than an anonymous caller, since these writes are not tied to a viewer.
func (a Anonymous) Permit(c Caller, single bool) error {
	if c.Server != "" || !a.Restricts() || a == Single && single {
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

// Protects returns an error if viewers are on outside a trial, and anybody could name any viewer, or if
// guests are on without viewers.
func (c Config) Protects(viewers pairs.Config) error {
	if c.Guests && !viewers.On {
		return errors.New("COUNTER_GUESTS is on, but guests are viewers, and those are off: set COUNTER_VIEWERS to on")
	}
	if !viewers.On || viewers.Trial || c.hasCredentials() {
		return nil
	}
	return errors.New("COUNTER_VIEWERS is on, but anybody could act for any viewer: " + setCredentials)
}

const (
	setCredentials = "set COUNTER_API_KEYS, or COUNTER_TOKEN_ISSUER, COUNTER_TOKEN_AUDIENCE, " +
		"and COUNTER_TOKEN_KEYS or COUNTER_TOKEN_SECRET"
	viewersClosed = "the routes of viewers are closed, since COUNTER_ANONYMOUS is not open, " +
		"and neither server keys nor tokens are configured: " + setCredentials
)

func (c Config) hasCredentials() bool { return len(c.ServerKeys) > 0 || c.hasTokens() }

// ClosesViewers reports whether viewers need credentials that nobody can have.
func (c Config) ClosesViewers() bool { return c.Restricted && !c.hasCredentials() }

// WarnIfClosed logs the remedy if viewers are on, but their routes are closed. A program calls it once.
func (c Config) WarnIfClosed(viewers pairs.Config) {
	if viewers.On && c.ClosesViewers() {
		c.Log.Warn(viewersClosed)
	}
}

// me stands for the holder of the token, in a path.
const me = "me"

// Viewer returns the viewer for whom a caller acts, or a [Refusal]. The argument 'named' is the decoded segment
// of the path. A token's holder names "me" or their own id. A server may name any viewer, and so may
// everybody if v is not [Verifier.Configured], unless [Config.ClosesViewers].
func (v *Verifier) Viewer(c Caller, named string) (string, error) {
	switch {
	case v.closed:
		return "", missing(viewersClosed)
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
	if err := pairs.CheckViewer(named); err != nil {
		return "", Refusal{Status: http.StatusBadRequest, Detail: err.Error()}
	}
	return named, nil
}

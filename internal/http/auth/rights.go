package auth

import (
	"errors"
	"net/http"

	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/http/remote"
)

// Anonymous says what callers without a server key may write.
type Anonymous string

// The values of COUNTER_ANONYMOUS. The empty string means Open.
const (
	Auto   Anonymous = "auto"   // like Open for a [Caller] that is Local, and otherwise like Single
	Open   Anonymous = "open"   // everything
	Single Anonymous = "single" // one like per request
	Off    Anonymous = "off"    // nothing
)

// Restricts reports whether an operator has chosen that some writes need a server key. Viewers then need credentials,
// even in a trial: under a name that nobody checks, anybody could read and take back the likes of others.
func (a Anonymous) Restricts() bool { return a == Single || a == Off }

// For returns what the value means for a caller: Open, Single or Off.
func (a Anonymous) For(c Caller) Anonymous {
	switch {
	case a == "", a == Auto && c.Local:
		return Open
	case a == Auto:
		return Single
	}
	return a
}

const sendKey = ": make one with `counter key`, add it to COUNTER_API_KEYS, and send it as Authorization: Bearer KEY"

// orLocal completes a sentence that demands a key.
func (v *Verifier) orLocal() string {
	if v.trial {
		return " (or a request to localhost, from no page or one on localhost)"
	}
	return ""
}

// PermitWrite returns a [Refusal] unless the caller may write. The argument 'single' says that the request is one
// like. A viewer may do no more than an anonymous caller, since these writes are not tied to a viewer.
func (v *Verifier) PermitWrite(c Caller, single bool) error {
	a := v.anonymous
	if c.Server != "" || a.For(c) == Open || a.For(c) == Single && single {
		return nil
	}
	rule := "likes need a server key here, unless COUNTER_ANONYMOUS is single or open"
	switch a {
	case Off:
		if v.tokens != nil {
			rule = "a viewer likes with PUT /viewers/me/likes/{video}; other " + rule
		}
	case Single:
		rule = "batches and unlikes need a server key here (COUNTER_ANONYMOUS is single)"
	case Auto:
		rule = "batches and unlikes need a server key" + v.orLocal() + ", unless COUNTER_ANONYMOUS is open"
	}
	if c.Viewer != "" {
		return Refusal{Status: http.StatusForbidden,
			Detail: rule + ", and a viewer's token is none: send this request from your server, with its key"}
	}
	return missing(rule + sendKey)
}

// Trusts reports whether this is a trial, and the request comes from its own machine.
func (v *Verifier) Trusts(r *http.Request) bool {
	return v.trial && remote.IsLocal(r, v.origins) && (v.anyPeer || !remote.FromNetwork(r))
}

// Protects returns an error if viewers are on outside a trial, and anybody could name any viewer, or if
// guests are on without viewers.
func (c Config) Protects(viewers pairs.Config) error {
	if c.Guests && !viewers.On {
		return errors.New("COUNTER_GUESTS is on, but guests are viewers, and those are off: set COUNTER_VIEWERS to on")
	}
	if !viewers.On || viewers.NeedsNoCredentials || c.HasCredentials() {
		return nil
	}
	return errors.New("COUNTER_VIEWERS is on, but anybody could act for any viewer: " + setCredentials)
}

const (
	setCredentials = "set COUNTER_API_KEYS, or COUNTER_TOKEN_ISSUER, COUNTER_TOKEN_AUDIENCE, " +
		"and COUNTER_TOKEN_KEYS or COUNTER_TOKEN_SECRET"
	viewersClosed = "the routes of viewers are closed, since COUNTER_ANONYMOUS is single or off, " +
		"and neither server keys nor tokens are configured: " + setCredentials
)

// HasCredentials reports whether there are server keys or tokens.
func (c Config) HasCredentials() bool { return len(c.ServerKeys) > 0 || c.HasTokens() }

// ClosesViewers reports whether viewers need credentials that nobody can have.
func (c Config) ClosesViewers() bool { return c.Anonymous.Restricts() && !c.HasCredentials() }

// WarnIfClosed logs the remedy if viewers are on, but their routes are closed. A program calls it once.
func (c Config) WarnIfClosed(viewers pairs.Config) {
	if viewers.On && c.ClosesViewers() {
		c.Log.Warn(viewersClosed)
	}
}

// OpensViewers reports whether a caller may name any viewer, because there are no credentials to demand.
func (v *Verifier) OpensViewers(c Caller) bool { return !v.Configured() && v.anonymous.For(c) == Open }

// me stands for the holder of the token, in a path.
const me = "me"

// Viewer returns the viewer for whom a caller acts, or a [Refusal]. The argument 'named' is the decoded segment
// of the path. A token's holder names "me" or their own id. A server may name any viewer, and so may
// any caller for which [Verifier.OpensViewers].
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
	case c.Server == "" && !v.OpensViewers(c):
		return "", missing("acting for a viewer needs a token or a server key" + v.orLocal() + sendKey)
	case named == me:
		return "", Refusal{Status: http.StatusBadRequest,
			Detail: "'me' stands for the holder of a token, and this request has none: name the viewer in the path"}
	}
	if err := pairs.CheckViewer(named); err != nil {
		return "", Refusal{Status: http.StatusBadRequest, Detail: err.Error()}
	}
	return named, nil
}

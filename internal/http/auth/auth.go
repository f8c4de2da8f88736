// Package auth finds out who sends a request: nobody in particular, a server that has a key, or a viewer who
// has a token (a JWT). Both come as "Authorization: Bearer …". The API and gateways share this package.
package auth

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"strings"

	"distributed-counter/internal/http/remote"
	"distributed-counter/likes"
)

// Config configures a [Verifier]. With the zero value, every caller is anonymous.
type Config struct {
	// ServerKeys lists server keys and read-only keys, each as name:hash. See [NewServerKey] and [NewReadOnlyKey].
	ServerKeys []string
	// Issuer and Audience list what a token may have as its claims iss and aud, separated by commas.
	Issuer, Audience string
	// Viewer names the claim with the viewer's id. The default is sub.
	Viewer string
	// Keys is a provider's key set: a URL, a file, or the JSON itself. Its tokens name an entry of Issuer.
	Keys string
	// Secret verifies tokens that are signed with HS256, and signs those of guests.
	Secret string
	// SecondSecret verifies as Secret does, but never signs. It serves during a rotation.
	SecondSecret string
	// ReadSecret, if not nil, returns the current secret, in place of Secret. See [parseSecrets].
	ReadSecret func(context.Context) (string, error)
	// SecretIssuer lists the issuers of the secret's tokens. The default is Issuer, unless that belongs to Keys.
	SecretIssuer string
	// Guests accepts the tokens of [Verifier.GuestToken], and reserves their ids.
	Guests bool
	// GuestsPerHour limits the new guests of a client address in the API. 0 sets no limit.
	GuestsPerHour int
	// Freezes says that the process runs only during requests, as a Lambda does. Keys are then never read in
	// the background.
	Freezes bool
	// Without keys and tokens, whoever Anonymous lets write everything may also act for any viewer.
	Anonymous Anonymous
	// Trial makes callers Local if [remote.IsLocal] says so with TrialOrigins. It has no effect beside keys or tokens.
	Trial        bool
	TrialOrigins []string
	// TrialAnyPeer lets a trial trust a request that has not come over loopback, as in a container.
	TrialAnyPeer bool
	// Tickets, if they are on, limit visitors to the videos for which the site has given them one.
	Tickets Tickets
	// Log receives failures to read keys. If nil, nothing is logged.
	Log *slog.Logger
}

// Check returns an error if the fields do not fit together. It reads nothing.
func (c Config) Check() error {
	if err := c.Tickets.check(); err != nil {
		return err
	}
	signIns := c.Keys != "" || c.Issuer+c.SecretIssuer+c.Audience != "" || c.hasSecret() && !c.Guests
	switch {
	case c.Secret+c.SecondSecret != "" && c.ReadSecret != nil:
		return errors.New("the secret for tokens has two sources: " +
			"keep one of COUNTER_TOKEN_SECRET (with COUNTER_TOKEN_SECOND_SECRET) and COUNTER_TOKEN_SECRET_ID")
	case c.Guests && !c.hasSecret():
		return errors.New("COUNTER_GUESTS is on, but there is no secret to sign guests' tokens with: " +
			"set COUNTER_TOKEN_SECRET to at least 32 random bytes, such as those of `openssl rand -hex 32`")
	case c.SecondSecret+c.SecretIssuer != "" && !c.hasSecret():
		return errors.New("COUNTER_TOKEN_SECOND_SECRET and COUNTER_TOKEN_SECRET_ISSUER need a secret: " +
			"set COUNTER_TOKEN_SECRET, or remove them")
	case !signIns:
		return nil
	case c.Keys == "" && !c.hasSecret():
		return errors.New("there is no signing key to verify tokens with: set COUNTER_TOKEN_KEYS or COUNTER_TOKEN_SECRET, " +
			"or remove COUNTER_TOKEN_ISSUER and COUNTER_TOKEN_AUDIENCE")
	case c.Audience == "", c.Issuer == "" && (c.Keys != "" || c.SecretIssuer == ""):
		return errors.New("the issuer or the audience of tokens is missing: " +
			"set COUNTER_TOKEN_ISSUER and COUNTER_TOKEN_AUDIENCE to the tokens' claims iss and aud")
	case c.Keys == "" && c.Issuer != "" && c.SecretIssuer != "":
		return errors.New("no signing key verifies the tokens of COUNTER_TOKEN_ISSUER: " +
			"set COUNTER_TOKEN_KEYS, or remove COUNTER_TOKEN_SECRET_ISSUER")
	case c.hasSecret() && c.secretIssuer() == "" && !c.Guests:
		return errors.New("the secret for tokens has no use, since COUNTER_TOKEN_ISSUER belongs to COUNTER_TOKEN_KEYS: " +
			"set COUNTER_TOKEN_SECRET_ISSUER to the claim iss of your own tokens, or remove the secret")
	}
	return nil
}

func (c Config) hasSecret() bool { return c.Secret != "" || c.ReadSecret != nil }

// HasTokens reports whether the tokens of users or of guests are accepted.
func (c Config) HasTokens() bool { return c.Issuer != "" || c.SecretIssuer != "" || c.Guests }

// secretIssuer returns the issuers that the secret may name. They are never those of a provider by default.
func (c Config) secretIssuer() string {
	if c.Keys != "" {
		return c.SecretIssuer
	}
	return cmp.Or(c.SecretIssuer, c.Issuer)
}

// Caller is who sent a request. Its JSON, which has exactly one member, is the answer to GET /whoami.
type Caller struct {
	Server    string `json:"server,omitempty"` // the name of the key
	Reader    string `json:"reader,omitempty"` // the name of a read-only key
	Viewer    string `json:"viewer,omitempty"` // the id in the token
	Anonymous bool   `json:"anonymous,omitempty"`
	Local     bool   `json:"-"` // an anonymous caller that a trial trusts
}

// Refusal is the answer to a request that may not proceed. It never quotes a key or a token.
type Refusal struct {
	Status int
	Detail string // what is wrong, and what to do
	// Challenge is the value of the header WWW-Authenticate. It is set if the status is 401.
	Challenge string
	Videos    []likes.VideoID // those without a valid ticket, if that is the reason
}

func (r Refusal) Error() string { return r.Detail }

// invalid refuses the credentials of a request.
func invalid(format string, args ...any) error {
	return Refusal{Status: http.StatusUnauthorized, Detail: fmt.Sprintf(format, args...),
		Challenge: `Bearer error="invalid_token"`}
}

// missing refuses a request without credentials.
func missing(detail string) error {
	return Refusal{Status: http.StatusUnauthorized, Detail: detail, Challenge: "Bearer"}
}

// digest is the SHA-256 of a key or a token. Looking up digests reveals nothing by its timing.
type digest = [sha256.Size]byte

// Verifier turns requests into callers. It is safe for concurrent use.
type Verifier struct {
	servers map[digest]string
	tokens  *tokens // nil if none are accepted
	closed  bool    // nobody may act for a viewer

	tickets      *keyring // nil if tickets are off
	publicCounts bool     // whether only likes need tickets

	anonymous Anonymous
	trial     bool
	origins   remote.Origins // of the trial
	anyPeer   bool           // likewise
}

// New returns a Verifier. It reads a key set from a file at once, and does not wait for one at a URL.
func New(cfg Config) (*Verifier, error) {
	if err := cfg.Check(); err != nil {
		return nil, err
	}
	cfg.Log = cmp.Or(cfg.Log, slog.New(slog.DiscardHandler))
	servers, err := ParseServerKeys(cfg.ServerKeys)
	if err != nil {
		return nil, fmt.Errorf("COUNTER_API_KEYS: %w", err)
	}
	v := &Verifier{servers: servers, closed: cfg.ClosesViewers(), anonymous: cfg.Anonymous,
		trial: cfg.Trial && !cfg.HasCredentials(), origins: remote.NewOrigins(cfg.TrialOrigins),
		anyPeer: cfg.TrialAnyPeer, publicCounts: cfg.Tickets.LikesOnly}
	if v.tickets, err = cfg.Tickets.keyring(cfg); err != nil {
		return nil, err
	}
	if cfg.HasTokens() {
		cfg.Log = cfg.Log.With("keys_of", "tokens")
		if v.tokens, err = newTokens(cfg); err != nil {
			return nil, err
		}
	}
	return v, nil
}

// Configured reports whether there are server keys or tokens. If not, the header Authorization is ignored.
func (v *Verifier) Configured() bool { return len(v.servers) > 0 || v.tokens != nil }

// maxCredential is the length of the longest token, in bytes.
const maxCredential = 8 << 10

// Identify is like [Verifier.Recognize], but refuses a read-only key with 403. So a route takes such a key only if
// it asks for it.
func (v *Verifier) Identify(r *http.Request) (Caller, error) {
	caller, err := v.Recognize(r)
	if caller.Reader != "" {
		return Caller{}, Refusal{Status: http.StatusForbidden,
			Detail: "a read-only key neither writes nor reads viewers' likes: send a server key or a viewer's token"}
	}
	return caller, err
}

// Recognize returns the caller of a request, or a [Refusal]: 401 for credentials that are wrong, and 503 for a
// token whose key cannot be fetched.
func (v *Verifier) Recognize(r *http.Request) (Caller, error) {
	headers := r.Header["Authorization"]
	if len(headers) == 0 || !v.Configured() {
		return Caller{Anonymous: true, Local: v.Trusts(r)}, nil
	}
	scheme, credential, _ := strings.Cut(strings.TrimSpace(headers[0]), " ")
	credential = strings.TrimSpace(credential)
	switch {
	case len(headers) > 1:
		return Caller{}, invalid("the request has %d Authorization headers: send one", len(headers))
	case scheme == "", strings.EqualFold(scheme, "Basic"): // a password is meant for a proxy
		return Caller{Anonymous: true}, nil
	case !strings.EqualFold(scheme, "Bearer") || credential == "":
		return Caller{}, invalid("the header Authorization has the wrong form: send the word Bearer, a space, and the server key or token")
	case len(credential) > maxCredential:
		return Caller{}, invalid("the token has %d bytes: send one of at most %d", len(credential), maxCredential)
	}
	sum := sha256.Sum256([]byte(credential))
	if holder, is := v.holder(credential, sum); is {
		return holder, nil
	}
	switch {
	case strings.Count(credential, ".") != 2:
		return Caller{}, invalid("this is neither a key of COUNTER_API_KEYS nor a signed JWT: send a token, or the key that `counter key` printed (not its name or hash)")
	case v.tokens == nil:
		return Caller{}, invalid("this server accepts no tokens: set COUNTER_TOKEN_ISSUER, COUNTER_TOKEN_AUDIENCE, and COUNTER_TOKEN_KEYS or COUNTER_TOKEN_SECRET")
	}
	viewer, err := v.tokens.viewer(r.Context(), credential, sum)
	return Caller{Viewer: viewer}, err
}

// HolderOf returns the caller that has a server key or a read-only key, for a protocol without headers.
func (v *Verifier) HolderOf(key string) (holder Caller, is bool) {
	key = strings.TrimSpace(key)
	return v.holder(key, sha256.Sum256([]byte(key)))
}

func (v *Verifier) holder(key string, sum digest) (holder Caller, is bool) {
	if holder.Server, is = v.servers[sum]; !is && strings.HasPrefix(key, readOnlyPrefix) {
		holder.Reader, is = v.servers[readOnlyHash(key)]
	}
	return holder, is
}

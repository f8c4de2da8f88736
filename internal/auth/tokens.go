package auth

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/go-jose/go-jose/v4"
	"github.com/go-jose/go-jose/v4/json"
	"github.com/go-jose/go-jose/v4/jwt"

	"distributed-counter/internal/pairs"
)

const (
	maxCached = 50_000      // verified tokens, of about 200 bytes each
	clockSkew = time.Minute // how far the issuer's clock may be ahead
	// maxExpiry is in the year 5138. A later expiry was written in milliseconds, and would never come.
	maxExpiry = 1e11
)

// tokens verifies the tokens of one issuer.
type tokens struct {
	issuer, audience string
	algorithms       []jose.SignatureAlgorithm
	keys             *keyring

	mu     sync.RWMutex // guards cached
	cached map[digest]verified
}

// verified is what a valid token says. It holds until the token expires, or the keys change.
type verified struct {
	viewer  string
	expires time.Time
	by      *keySet
}

func newTokens(cfg Config) (t *tokens, err error) {
	t = &tokens{issuer: cfg.Issuer, audience: cfg.Audience, cached: make(map[digest]verified)}
	if cfg.Keys == "" {
		t.algorithms = []jose.SignatureAlgorithm{jose.HS256}
		t.keys, err = secretKeyring(cfg)
	} else {
		t.algorithms = []jose.SignatureAlgorithm{jose.RS256, jose.ES256, jose.EdDSA}
		t.keys, err = publicKeyring(cfg)
	}
	return t, err
}

// viewer returns the subject of a token, or a [Refusal].
func (t *tokens) viewer(ctx context.Context, token string, sum digest) (string, error) {
	now := time.Now()
	keys := t.keys.current(now)
	t.mu.RLock()
	v, is := t.cached[sum]
	t.mu.RUnlock()
	if is && v.by == keys && now.Before(v.expires) {
		return v.viewer, nil
	}
	payload, keys, err := t.verify(ctx, token, keys)
	if err != nil {
		return "", err
	}
	claims, err := t.claims(payload, now)
	if err != nil {
		return "", err
	}
	t.remember(sum, verified{claims.Subject, claims.Expiry.Time(), keys})
	return claims.Subject, nil
}

func (t *tokens) remember(sum digest, v verified) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if len(t.cached) >= maxCached {
		clear(t.cached) // each token that is still in use costs one more verification
	}
	t.cached[sum] = v
}

// verify returns the payload of a token, and the set that has its key. If the given set lacks that
// key, verify asks for a newer one.
func (t *tokens) verify(ctx context.Context, token string, keys *keySet) ([]byte, *keySet, error) {
	signed, err := t.parse(token)
	if err != nil {
		return nil, nil, err
	}
	payload, err := keys.verify(signed)
	if err == nil {
		return payload, keys, nil
	}
	newer, reachable := t.keys.renewed(ctx)
	if newer != keys {
		payload, err = newer.verify(signed)
	}
	switch {
	case err == nil:
		return payload, newer, nil
	case !errors.Is(err, errNoKey):
		return nil, nil, invalid("the token's signature is wrong: sign it with a key of COUNTER_TOKEN_KEYS, or with COUNTER_TOKEN_SECRET, whichever is set")
	case !reachable:
		return nil, nil, Refusal{Status: http.StatusServiceUnavailable,
			Detail: "the key for this token cannot be fetched, so nothing was done: try again later; the server's log has the cause"}
	}
	return nil, nil, invalid("the token's key %.80q is not in COUNTER_TOKEN_KEYS: use a token of %s; a new key is known within a minute",
		signed.Signatures[0].Header.KeyID, t.issuer)
}

// parse checks the form and the header of a token.
func (t *tokens) parse(token string) (*jose.JSONWebSignature, error) {
	signed, err := jose.ParseSignedCompact(token, t.algorithms)
	var other *jose.ErrUnexpectedSignatureAlgorithm
	switch {
	case errors.As(err, &other):
		return nil, invalid("the token's algorithm is %.20q: sign it with one of %v", other.Got, t.algorithms)
	case err != nil:
		return nil, invalid("the token is not a well-formed JWT: send all of it, without quotes")
	}
	if typ, has := signed.Signatures[0].Header.ExtraHeaders[jose.HeaderType]; has {
		name := strings.TrimPrefix(strings.ToLower(fmt.Sprint(typ)), "application/")
		if name != "jwt" && name != "at+jwt" {
			return nil, invalid("the token's type is %.40q: send one whose typ is JWT or at+jwt", name)
		}
	}
	return signed, nil
}

// claims parses and checks a verified payload. The library's own check would let a token without exp pass.
func (t *tokens) claims(payload []byte, now time.Time) (c jwt.Claims, err error) {
	switch {
	case json.Unmarshal(payload, &c) != nil:
		return c, invalid("a claim of the token has the wrong type: iss, sub and jti are strings (write a numeric id in quotes), aud is a string or a list, and exp, nbf and iat are numbers")
	case c.Issuer != t.issuer:
		return c, invalid("the token's iss is %.200q: expected %q (COUNTER_TOKEN_ISSUER)", c.Issuer, t.issuer)
	case !slices.Contains(c.Audience, t.audience):
		return c, invalid("the token's aud is %.200q: expected %q (COUNTER_TOKEN_AUDIENCE)",
			strings.Join(c.Audience, ", "), t.audience)
	case c.Expiry == nil || *c.Expiry > maxExpiry:
		return c, invalid("the token never expires: give it the claim exp, in seconds (not milliseconds) since 1970")
	case !now.Before(c.Expiry.Time()):
		return c, invalid("the token expired at %s: get a new one", c.Expiry.Time().UTC().Format(time.RFC3339))
	case c.NotBefore != nil && c.NotBefore.Time().After(now.Add(clockSkew)):
		return c, invalid("the token is not valid before %s: check its claim nbf, and the issuer's clock",
			c.NotBefore.Time().UTC().Format(time.RFC3339))
	}
	if err := pairs.CheckViewer(c.Subject); err != nil {
		return c, invalid("the token's sub must name the viewer: %v", err)
	}
	return c, nil
}

// Sign returns a viewer's token that a Verifier with this Config accepts. It needs [Config.Secret].
func (c Config) Sign(viewer string, expires time.Time) (string, error) {
	if c.Secret == "" {
		return "", errors.New("there is no secret to sign with: set COUNTER_TOKEN_SECRET, COUNTER_TOKEN_ISSUER and COUNTER_TOKEN_AUDIENCE as the API has them; with COUNTER_TOKEN_KEYS, only the issuer can make tokens")
	}
	if err := errors.Join(c.Check(), pairs.CheckViewer(viewer)); err != nil {
		return "", err
	}
	signer, err := jose.NewSigner(jose.SigningKey{Algorithm: jose.HS256, Key: []byte(c.Secret)},
		new(jose.SignerOptions).WithType("JWT"))
	if err != nil {
		return "", fmt.Errorf("sign a token: %w", err)
	}
	return jwt.Signed(signer).Claims(jwt.Claims{
		Issuer: c.Issuer, Audience: jwt.Audience{c.Audience}, Subject: viewer, Expiry: jwt.NewNumericDate(expires),
	}).Serialize()
}

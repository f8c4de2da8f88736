package auth

import (
	"cmp"
	"context"
	"crypto/rsa"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/url"
	"os"
	"strings"

	"github.com/go-jose/go-jose/v4"

	"distributed-counter/internal/text"
)

// MinSecret is the length of the shortest secret for HS256, in bytes (RFC 7518, section 3.2).
const MinSecret = 32

const (
	maxKeySet  = 1 << 20 // bytes
	minRSABits = 2048
)

// keySet holds the keys that verify tokens, or those that verify tickets. The keys never change.
type keySet struct {
	text string // from which the keys were parsed
	keys []jose.JSONWebKey

	// These are for tickets.
	stamps []*stamp // the first one signs
	known  *ticketCache
}

var errNoKey = errors.New("no signing key has the token's id and algorithm")

// verify returns the payload if a key of the set has signed it. The set may be nil.
func (s *keySet) verify(signed *jose.JSONWebSignature) (payload []byte, err error) {
	if s == nil {
		return nil, errNoKey
	}
	fits := func(ours, theirs string) bool { return ours == "" || theirs == "" || ours == theirs }
	header := signed.Signatures[0].Header
	err = errNoKey
	for _, key := range s.keys {
		if fits(key.KeyID, header.KeyID) && fits(key.Algorithm, header.Algorithm) {
			if payload, err = signed.Verify(key.Key); err == nil {
				break
			}
		}
	}
	return payload, err
}

// secrets is the JSON in which [Config.ReadSecret] returns two secrets.
type secrets struct {
	First  string `json:"COUNTER_TOKEN_SECRET"`
	Second string `json:"COUNTER_TOKEN_SECOND_SECRET"`
}

// parseSecrets parses a secret, or the JSON of [secrets].
func parseSecrets(value string) (*keySet, error) {
	var s secrets
	if json.Unmarshal([]byte(value), &s) != nil || s.First == "" {
		s = secrets{First: value}
	}
	return s.keySet(value)
}

// keySet returns the secrets as keys. The first one signs.
func (s secrets) keySet(source string) (*keySet, error) {
	if len(s.First) < MinSecret || s.Second != "" && len(s.Second) < MinSecret {
		return nil, fmt.Errorf("the secret for tokens is too short: use at least %d random bytes", MinSecret)
	}
	set := &keySet{text: source, keys: []jose.JSONWebKey{{Key: []byte(s.First)}}}
	if s.Second != "" {
		set.keys = append(set.keys, jose.JSONWebKey{Key: []byte(s.Second)})
	}
	return set, nil
}

// parsePublic parses a key set (RFC 7517). It skips keys that are of no use here, as that standard demands.
func parsePublic(document string, log *slog.Logger) (*keySet, error) {
	var listed struct{ Keys []json.RawMessage }
	if json.Unmarshal([]byte(document), &listed) != nil || listed.Keys == nil {
		return nil, errors.New(`this is no key set: expected JSON such as {"keys":[…]}, which an issuer has at its jwks_uri`)
	}
	set := &keySet{text: document}
	for _, raw := range listed.Keys {
		var members map[string]any
		_ = json.Unmarshal(raw, &members) // what is no object has no members, and is malformed below
		if use, _ := members["use"].(string); cmp.Or(use, "sig") != "sig" {
			continue // not worth a line: many issuers list their keys for encryption
		}
		if key, err := parseKey(members); err != nil {
			log.Warn("a key of COUNTER_TOKEN_KEYS is skipped: its tokens are refused", "kid", members["kid"], "err", err)
		} else {
			set.keys = append(set.keys, key)
		}
	}
	if len(set.keys) == 0 {
		return nil, errors.New("the key set has no public key for signatures: " +
			"expected RSA of at least 2048 bits, P-256, P-384, P-521 or Ed25519, without the private part")
	}
	return set, nil
}

// parseKey returns the public key with the given members, which it changes. No error quotes a member.
func parseKey(members map[string]any) (key jose.JSONWebKey, err error) {
	// Certificates add nothing to a key from a trusted source, and Go refuses some that issuers publish.
	for _, name := range []string{"x5c", "x5t", "x5t#S256", "x5u"} {
		delete(members, name)
	}
	for _, name := range []string{"n", "e", "x", "y"} {
		if number, is := members[name].(string); is {
			members[name] = strings.TrimRight(number, "=")
		}
	}
	if raw, err := json.Marshal(members); err != nil || key.UnmarshalJSON(raw) != nil {
		return key, errors.New("the key is malformed, or of an unknown type")
	}
	if !key.IsPublic() || !key.Valid() {
		return key, errors.New("the key is not a public key")
	}
	if public, is := key.Key.(*rsa.PublicKey); is && public.N.BitLen() < minRSABits {
		return key, fmt.Errorf("the key has %d bits: expected at least %d", public.N.BitLen(), minRSABits)
	}
	return key, nil
}

func constant(value string) func(context.Context) (string, error) {
	return func(context.Context) (string, error) { return value, nil }
}

func secretKeyring(cfg Config) (*keyring, error) {
	k := &keyring{read: cfg.ReadSecret, parse: parseSecrets, log: cfg.Log, freezes: cfg.Freezes}
	if k.read != nil {
		k.prefetch()
		return k, nil
	}
	k.read, k.parse = constant(""), secrets{cfg.Secret, cfg.SecondSecret}.keySet
	return k, k.load()
}

// publicKeyring returns the keyring for [Config.Keys]. No error quotes that value, which may hold a secret.
func publicKeyring(cfg Config) (*keyring, error) {
	k := &keyring{log: cfg.Log, freezes: cfg.Freezes,
		parse: func(document string) (*keySet, error) { return parsePublic(document, cfg.Log) }}
	switch {
	case strings.HasPrefix(cfg.Keys, "{"):
		k.read = constant(cfg.Keys)
	case strings.Contains(cfg.Keys, "://"):
		if u, err := url.Parse(cfg.Keys); err != nil || !secure(u) {
			return nil, errors.New("COUNTER_TOKEN_KEYS: keys from this URL could be forged on their way: use https, http on localhost, a file, or the key set itself")
		}
		k.read = func(ctx context.Context) (string, error) { return fetch(ctx, cfg.Keys) }
		k.prefetch()
		return k, nil
	default:
		k.read = func(context.Context) (string, error) { return readFile(cfg.Keys) }
	}
	if err := k.load(); err != nil {
		return nil, fmt.Errorf("COUNTER_TOKEN_KEYS: %w", err)
	}
	return k, nil
}

func secure(u *url.URL) bool {
	local := u.Hostname() == "localhost" || net.ParseIP(u.Hostname()).IsLoopback()
	return u.Scheme == "https" && u.Host != "" || u.Scheme == "http" && local
}

// issuerClient keeps no connections, since reads are a minute or more apart.
var issuerClient = &http.Client{
	Transport: &http.Transport{Proxy: http.ProxyFromEnvironment, DisableKeepAlives: true},
	CheckRedirect: func(r *http.Request, via []*http.Request) error {
		if r.URL.Scheme != "https" || len(via) > 5 {
			return http.ErrUseLastResponse
		}
		return nil
	},
}

func fetch(ctx context.Context, address string) (string, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, address, nil)
	if err != nil {
		return "", errors.New("COUNTER_TOKEN_KEYS is not a URL")
	}
	response, err := issuerClient.Do(request)
	if err != nil {
		return "", fmt.Errorf("fetch COUNTER_TOKEN_KEYS: %w", errors.Unwrap(err)) // without the URL
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return "", fmt.Errorf("fetch COUNTER_TOKEN_KEYS: status %d: expected 200", response.StatusCode)
	}
	return readKeySet(response.Body)
}

func readFile(path string) (string, error) {
	file, err := os.Open(path)
	if err != nil {
		return "", fmt.Errorf("open the key set: %w: expected a file, an https URL, or the key set's JSON",
			errors.Unwrap(err)) // without the path
	}
	defer file.Close()
	return readKeySet(file)
}

func readKeySet(r io.Reader) (string, error) {
	document, err := io.ReadAll(io.LimitReader(text.NewReader(r), maxKeySet+1))
	switch {
	case err != nil:
		return "", fmt.Errorf("read the key set: %w", err)
	case len(document) > maxKeySet:
		return "", errors.New("the key set is too large: expected at most 1 MiB")
	}
	return string(document), nil
}

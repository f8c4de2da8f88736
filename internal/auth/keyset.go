package auth

import (
	"cmp"
	"context"
	"crypto/rsa"
	"encoding/json"
	"errors"
	"fmt"
	"io"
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

// keySet holds the keys that verify tokens. It never changes.
type keySet struct {
	text string // from which the keys were parsed
	keys []jose.JSONWebKey
}

var errNoKey = errors.New("no key has the token's id and algorithm")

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

func parseSecret(secret string) (*keySet, error) {
	if len(secret) < MinSecret {
		return nil, fmt.Errorf("the secret for tokens is too short: use at least %d random bytes", MinSecret)
	}
	return &keySet{secret, []jose.JSONWebKey{{Key: []byte(secret)}}}, nil
}

// parsePublic parses a key set (RFC 7517). It skips keys that are of no use here, as that standard demands.
func parsePublic(document string) (*keySet, error) {
	var listed struct{ Keys []json.RawMessage }
	if json.Unmarshal([]byte(document), &listed) != nil || listed.Keys == nil {
		return nil, errors.New(`this is no key set: expected JSON such as {"keys":[…]}, which an issuer has at its jwks_uri`)
	}
	set := &keySet{text: document}
	for _, raw := range listed.Keys {
		var key jose.JSONWebKey
		if key.UnmarshalJSON(raw) != nil || !key.IsPublic() || !key.Valid() || cmp.Or(key.Use, "sig") != "sig" {
			continue
		}
		if public, is := key.Key.(*rsa.PublicKey); !is || public.N.BitLen() >= minRSABits {
			set.keys = append(set.keys, key)
		}
	}
	if len(set.keys) == 0 {
		return nil, errors.New("the key set has no public key for signatures: expected RSA of at least 2048 bits, P-256 or Ed25519, without the private part")
	}
	return set, nil
}

func constant(value string) func(context.Context) (string, error) {
	return func(context.Context) (string, error) { return value, nil }
}

func secretKeyring(cfg Config) (*keyring, error) {
	k := &keyring{read: cfg.ReadSecret, parse: parseSecret, log: cfg.Log}
	if k.read != nil {
		k.start(0)
		return k, nil
	}
	k.read = constant(cfg.Secret)
	return k, k.load()
}

// publicKeyring returns the keyring for [Config.Keys]. No error quotes that value, which may hold a secret.
func publicKeyring(cfg Config) (*keyring, error) {
	k := &keyring{parse: parsePublic, log: cfg.Log}
	switch {
	case strings.HasPrefix(cfg.Keys, "{"):
		k.read = constant(cfg.Keys)
	case strings.Contains(cfg.Keys, "://"):
		if u, err := url.Parse(cfg.Keys); err != nil || !secure(u) {
			return nil, errors.New("COUNTER_TOKEN_KEYS: keys from this URL could be forged on their way: use https, http on localhost, a file, or the key set itself")
		}
		k.read = func(ctx context.Context) (string, error) { return fetch(ctx, cfg.Keys) }
		k.start(0)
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

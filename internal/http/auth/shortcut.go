package auth

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"strings"
	"sync"

	"github.com/go-jose/go-jose/v4"
)

const maxHeaders = 100 // a site has one or two

// shortcut checks the signature of an HS256 token whose header go-jose has accepted before, byte for byte. It leaves
// every refusal to go-jose. With go-jose alone, a like with a new token costs the API's handler over a quarter
// more CPU time. It is safe for concurrent use.
type shortcut struct {
	mu      sync.RWMutex
	headers map[string]bool // in base64
}

// decodeCanonical decodes a segment of a token, unless its base64 is spelled in an unusual way. go-jose checks a
// signature against the canonical spelling.
func decodeCanonical(segment string) ([]byte, bool) {
	decoded, err := base64.RawURLEncoding.DecodeString(segment)
	return decoded, err == nil && base64.RawURLEncoding.EncodeToString(decoded) == segment
}

// learn notes the header of a token that go-jose has verified.
func (s *shortcut) learn(token string, header jose.Header) {
	_, changesSignedText := header.ExtraHeaders["b64"] // RFC 7797
	if changesSignedText || header.Algorithm != string(jose.HS256) {
		return
	}
	encoded, _, _ := strings.Cut(token, ".")
	if _, canonical := decodeCanonical(encoded); !canonical {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.headers == nil || len(s.headers) >= maxHeaders {
		s.headers = make(map[string]bool)
	}
	s.headers[encoded] = true
}

// knows reports whether the token has a header that was learned.
func (s *shortcut) knows(token string) bool {
	encoded, _, _ := strings.Cut(token, ".")
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.headers[encoded]
}

// verify returns the payload of a token with a known header, if one of the secrets has signed it. Otherwise it
// returns nil.
func (*shortcut) verify(token string, secrets *keySet) []byte {
	header, rest, _ := strings.Cut(token, ".")
	claims, signature, _ := strings.Cut(rest, ".")
	payload, canonical := decodeCanonical(claims)
	if !canonical {
		return nil
	}
	for _, secret := range secrets.keys {
		mac := hmac.New(sha256.New, secret.Key.([]byte))
		mac.Write([]byte(header + "." + claims))
		if hmac.Equal([]byte(signature), base64.RawURLEncoding.AppendEncode(nil, mac.Sum(nil))) {
			return payload
		}
	}
	return nil
}

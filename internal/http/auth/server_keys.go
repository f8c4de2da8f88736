package auth

import (
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"regexp"
	"strings"
)

var serverName = regexp.MustCompile(`^[a-zA-Z0-9._-]{1,64}$`)

// NewServerKey returns a random key, and its entry for [Config.ServerKeys]: the name, a colon, and the key's
// SHA-256 in hex. A fast hash is enough, since a key of at least 128 random bits cannot be guessed.
func NewServerKey(name string) (key, entry string, err error) {
	key = "counter_" + rand.Text()
	return withEntry(key, name, sha256.Sum256([]byte(key)))
}

const readOnlyPrefix = "counter_read_"

// NewReadOnlyKey is like [NewServerKey], for a key that only reads listings.
func NewReadOnlyKey(name string) (key, entry string, err error) {
	key = readOnlyPrefix + rand.Text()
	return withEntry(key, name, readOnlyHash(key))
}

// readOnlyHash returns the hash in the entry of a read-only key. Every release trims a credential before it hashes
// it, so none can take any credential for a server key with this hash, even if it knows no read-only keys.
func readOnlyHash(key string) digest { return sha256.Sum256([]byte("\n" + key)) }

func withEntry(key, name string, hash digest) (string, string, error) {
	if !serverName.MatchString(name) {
		return "", "", errors.New("the name of a server key has 1 to 64 letters, digits, dots, dashes and underscores")
	}
	return key, fmt.Sprintf("%s:%x", name, hash), nil
}

// ParseServerKeys returns the names of keys by their hashes. Several keys may share a name. Errors do not quote
// an entry, which may be a key by mistake.
func ParseServerKeys(entries []string) (map[[sha256.Size]byte]string, error) {
	names := make(map[digest]string, len(entries))
	for i, entry := range entries {
		name, hash, _ := strings.Cut(entry, ":")
		name = strings.TrimSpace(name)
		sum, err := hex.DecodeString(strings.TrimSpace(hash))
		if err != nil || len(sum) != sha256.Size || !serverName.MatchString(name) {
			return nil, fmt.Errorf("entry %d is not a name, a colon and 64 hex digits: `counter key` makes an entry", i+1)
		}
		if other, taken := names[digest(sum)]; taken && other != name {
			return nil, fmt.Errorf("%s and %s have the same server key: make another with `counter key`", other, name)
		}
		names[digest(sum)] = name
	}
	return names, nil
}

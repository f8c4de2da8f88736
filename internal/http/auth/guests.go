package auth

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"regexp"
	"strings"
	"time"
)

// Browsers keep guests' tokens for a year, so the prefix and the issuer must never change.
const (
	guestPrefix = "guest:"
	// guestIssuer is the iss and aud of guests' tokens. It is no setting, so that a site keeps its guests when it
	// changes its sign-in.
	guestIssuer = "counter:guests"
	guestLife   = 365 * 24 * time.Hour

	guestsOnly = "ids that begin with " + guestPrefix + " belong to guests, since COUNTER_GUESTS is on: " +
		"give the viewer another id"
)

func isGuestID(viewer string) bool { return strings.HasPrefix(viewer, guestPrefix) }

var guestSecret = regexp.MustCompile(`^[\w+/=-]+$`)

// GuestOf returns the id of the guest who has made a secret. Browsers keep their secrets, so the hash must never
// change, and must not depend on the site's secret.
func GuestOf(secret string) (string, error) {
	if len(secret) < 32 || len(secret) > 128 || !guestSecret.MatchString(secret) {
		return "", errors.New("a guest's secret must be 32 to 128 random characters of hex or base64")
	}
	hash := sha256.Sum256([]byte(secret))
	return guestPrefix + hex.EncodeToString(hash[:16]), nil
}

// GuestFor returns the caller's id if that is a guest, and otherwise the id of a new guest. It needs
// [Config.Guests], without which any token may have such an id.
func GuestFor(c Caller) string {
	if isGuestID(c.Viewer) {
		return c.Viewer
	}
	var id [16]byte
	rand.Read(id[:])
	return guestPrefix + hex.EncodeToString(id[:])
}

// GuestToken returns a fresh token for a guest. It needs [Config.Guests]. The error is a [Refusal] if the site's
// secret cannot be read.
func (v *Verifier) GuestToken(ctx context.Context, guest string) (string, error) {
	now := time.Now()
	secrets := v.tokens.site.keys.await(ctx, now)
	if secrets == nil {
		return "", errNoKeys
	}
	return sign(secrets.keys[0].Key,
		map[string]any{"iss": guestIssuer, "aud": guestIssuer, "sub": guest, "exp": now.Add(guestLife).Unix()})
}

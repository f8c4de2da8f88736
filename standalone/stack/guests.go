package stack

import (
	"crypto/rand"
	"net/http"

	"distributed-counter/internal/http/auth"
	"distributed-counter/internal/http/remote"
	"distributed-counter/internal/settings"
)

// localGuests returns the field LocalGuests of the API and the gateway, or nil if the settings admit no such guests.
// They are admitted only where anybody may name any viewer, so a guest can do nothing that curl cannot.
func localGuests(s settings.Settings) (func(*http.Request) *auth.Verifier, error) {
	if !s.LocalGuests || !s.Pairs().On || !s.Trial() || auth.Anonymous(s.Anonymous).Restricts() {
		return nil, nil
	}
	// The secret need not be kept: a button whose token is refused gets a new one for the same guest.
	guests, err := auth.New(auth.Config{Guests: true, Secret: rand.Text() + rand.Text()})
	return func(r *http.Request) *auth.Verifier {
		if !remote.ToLocalhost(r) {
			return nil
		}
		return guests
	}, err
}

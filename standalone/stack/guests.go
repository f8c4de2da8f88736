package stack

import (
	"crypto/rand"
	"net/http"
	"net/netip"

	"distributed-counter/internal/http/auth"
	"distributed-counter/settings"
)

// localGuests returns the field LocalGuests of the API and the gateway, or nil if the settings admit no such guests.
// They are admitted only where anybody may name any viewer, so a guest can do nothing that curl cannot.
func localGuests(s settings.Settings) (func(*http.Request) *auth.Verifier, error) {
	access := s.Auth(nil)
	protected := access.Restricted || len(access.ServerKeys) > 0 || access.Issuer+access.SecretIssuer != ""
	if !s.LocalGuests || !s.Pairs().On || protected {
		return nil, nil
	}
	// The secret need not be kept: a button whose token is refused gets a new one for the same guest.
	guests, err := auth.New(auth.Config{Guests: true, Secret: rand.Text() + rand.Text()})
	return func(r *http.Request) *auth.Verifier {
		peer, _ := netip.ParseAddrPort(r.RemoteAddr)
		forwarded := r.Header.Get("X-Forwarded-For")+r.Header.Get("Forwarded") != ""
		if !peer.Addr().IsLoopback() || forwarded {
			return nil
		}
		return guests
	}, err
}

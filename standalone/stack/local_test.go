package stack

import (
	"net/http/httptest"
	"strings"
	"testing"

	"distributed-counter/internal/settings"
)

func TestWhoMayBeALocalGuest(t *testing.T) {
	const local, here = "COUNTER_TRIAL=on COUNTER_GUESTS=local ", "localhost:3000"
	secret := " COUNTER_TOKEN_SECRET=" + strings.Repeat("s", 32)
	for _, c := range []struct {
		env, host, header string
		admitted          bool
	}{
		{local, here, "", true},
		{local, "[::1]:1", "", true},
		{local, "192.0.2.1:1", "", false},
		{local, here, "X-Forwarded-For", false},
		{local, here, "Forwarded", false},
		{"", here, "", false},
		{"COUNTER_GUESTS=local", here, "", false},
		{"MODE=dev", here, "", false},
		{local + "COUNTER_VIEWERS=off", here, "", false},
		{local + "COUNTER_ANONYMOUS=single", here, "", false},
		{local + "COUNTER_API_KEYS=site:" + strings.Repeat("a", 64), here, "", false},
		{local + "COUNTER_TOKEN_ISSUER=site COUNTER_TOKEN_AUDIENCE=likes" + secret, here, "", false},
	} {
		s, _, err := settings.Load(strings.Fields(c.env))
		if err != nil || s.Guests {
			t.Fatalf("%s: error %v, guests for everybody: %v", c.env, err, s.Guests)
		}
		s.Viewers.Standalone = true
		verifier, err := localGuests(s)
		r := httptest.NewRequest("POST", "/guests", nil)
		r.Host = c.host
		if c.header != "" {
			r.Header.Set(c.header, "192.0.2.1")
		}
		if admitted := verifier != nil && verifier(r) != nil; err != nil || admitted != c.admitted {
			t.Errorf("%+v: admitted %v, error %v", c, admitted, err)
		}
	}
}

package auth_test

import (
	"bytes"
	"context"
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/rsa"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/http/auth"
)

func ecKey(id string, key *ecdsa.PrivateKey) string {
	point := must(key.PublicKey.Bytes())[1:]
	return fmt.Sprintf(`{"kty":"EC","kid":%q,"crv":%q,"x":%q,"y":%q}`,
		id, key.Params().Name, encode(point[:len(point)/2]), encode(point[len(point)/2:]))
}

// edProvider returns a key set, and a function that signs tokens with its key.
func edProvider() (keys string, sign func(members) string) {
	public, private, _ := ed25519.GenerateKey(nil)
	return fmt.Sprintf(`{"keys":[{"kty":"OKP","crv":"Ed25519","x":%q}]}`, encode(public)),
		func(claims members) string { return token(jwt.SigningMethodEdDSA, private, nil, claims) }
}

func TestListsAndTheViewersClaim(t *testing.T) {
	cfg := auth.Config{Secret: secret, Issuer: "CN=site,O=shop", Audience: "web, app,", Viewer: "https://shop/id"}
	v := must(auth.New(cfg))
	expect(t, v, "Bearer "+must(cfg.Sign("ann", time.Now().Add(time.Hour))), ann)
	longest := strings.Repeat("a", pairs.MaxViewer)
	for _, tc := range []struct {
		iss, aud, id any
		want         string
	}{
		{"CN=site,O=shop", "web, app,", "bob", viewer("bob")},
		{"CN=site", "app", longest, viewer(longest)},
		{"O=shop", "web", json.Number("18446744073709551617"), viewer("18446744073709551617")},
		{"CN=site", "", "bob", foreign},
		{nil, "web", "bob", "401 the token's iss"},
		{"CN=site", "web", nil, "COUNTER_TOKEN_VIEWER"},
		{"CN=site", "web", -1, "COUNTER_TOKEN_VIEWER"},
		{"CN=site", "web", true, "COUNTER_TOKEN_VIEWER"},
		{"CN=site", "web", []string{"bob"}, "COUNTER_TOKEN_VIEWER"},
	} {
		expect(t, v, signed(members{"iss": tc.iss, "aud": tc.aud, cfg.Viewer: tc.id}), tc.want)
	}
}

func TestTheKeyDecidesTheIssuer(t *testing.T) {
	keys, provided := edProvider()
	cfg := auth.Config{Issuer: issuer, Audience: "likes", Keys: keys, Secret: secret, SecretIssuer: "site"}
	v := must(auth.New(cfg))
	expect(t, v, provided(nil), ann)
	expect(t, v, "Bearer "+must(cfg.Sign("ann", time.Now().Add(time.Hour))), ann)
	expect(t, v, signed(members{"iss": "site"}), ann)
	expect(t, v, provided(members{"iss": "site"}), "COUNTER_TOKEN_ISSUER")
	expect(t, v, signed(nil), "COUNTER_TOKEN_SECRET_ISSUER")

	v = verifier(auth.Config{Keys: keys, Secret: secret, Guests: true})
	expect(t, v, signed(nil), "COUNTER_TOKEN_SECRET_ISSUER")
	expect(t, v, signed(members{"iss": nil}), "COUNTER_TOKEN_SECRET_ISSUER")
}

// admit returns the header and the caller of a guest.
func admit(t *testing.T, v *auth.Verifier, c auth.Caller) (string, auth.Caller) {
	r := httptest.NewRequest("GET", "/", nil)
	r.Header.Set("Authorization", "Bearer "+must(v.GuestToken(t.Context(), auth.GuestFor(c))))
	return r.Header.Get("Authorization"), must(v.Identify(r))
}

func TestOnlyGuestsHaveTheirIDs(t *testing.T) {
	keys, provided := edProvider()
	pass, guest := admit(t, must(auth.New(auth.Config{Secret: secret, Guests: true})), auth.Caller{Viewer: "ann"})
	cfg := auth.Config{Keys: keys, Secret: secret, SecretIssuer: "site", Viewer: "uid", Guests: true}
	on := verifier(cfg)
	cfg.Guests = false
	off := verifier(cfg)

	expect(t, on, pass, "Viewer:guest:") // although the site has changed its sign-in
	expect(t, off, pass, "401 this is a guest's token")
	for _, other := range []string{
		provided(members{"uid": guest.Viewer}), signed(members{"iss": "site", "uid": guest.Viewer}),
	} {
		expect(t, on, other, "401 ids that begin with guest:")
		expect(t, off, other, viewer(guest.Viewer))
	}
	// This is the form of the tokens that browsers hold.
	form := members{"iss": "counter:guests", "aud": "counter:guests", "sub": guest.Viewer}
	expect(t, on, signed(form), viewer(guest.Viewer))
	expect(t, on, provided(form), "401 the token's iss")
	form["sub"], form["uid"] = "ann", "ann"
	expect(t, on, signed(form), "401 the token's iss")

	if err := (auth.Config{Secret: secret, Guests: true}).Protects(pairs.Config{}); err == nil {
		t.Error("guests are accepted without viewers")
	}
}

func TestGuestsExpireUnlessRenewed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		v := must(auth.New(auth.Config{Secret: secret, Guests: true}))
		first, guest := admit(t, v, auth.Caller{})
		time.Sleep(364 * 24 * time.Hour)
		expect(t, v, first, viewer(guest.Viewer))
		renewed, _ := admit(t, v, guest)
		time.Sleep(48 * time.Hour)
		expect(t, v, first, "401 the token expired")
		expect(t, v, renewed, viewer(guest.Viewer))
	})
}

// Servers at neighboring steps of the manual's rotation accept each other's tokens.
func TestRotation(t *testing.T) {
	const fresh = "fresh " + secret
	for _, source := range []func(first, second string) auth.Config{
		func(first, second string) auth.Config {
			return auth.Config{Guests: true, Secret: first, SecondSecret: second}
		},
		func(first, second string) auth.Config {
			return auth.Config{Guests: true, ReadSecret: func(context.Context) (string, error) {
				return fmt.Sprintf(`{"COUNTER_TOKEN_SECRET":%q,"COUNTER_TOKEN_SECOND_SECRET":%q}`, first, second), nil
			}}
		},
	} {
		before := verifier(source(secret, ""))
		oldest, guest := admit(t, before, auth.Caller{})
		for _, step := range [][2]string{{secret, fresh}, {fresh, secret}, {fresh, ""}} {
			after := verifier(source(step[0], step[1]))
			for _, servers := range [][2]*auth.Verifier{{before, after}, {after, before}} {
				pass, _ := admit(t, servers[0], guest)
				expect(t, servers[1], pass, viewer(guest.Viewer))
			}
			before = after
		}
		expect(t, before, oldest, "401 the token's signature")
	}
}

func TestUnusualKeys(t *testing.T) {
	r, e := must(rsa.GenerateKey(rand.Reader, 2048)), must(ecdsa.GenerateKey(elliptic.P384(), rand.Reader))
	set := fmt.Sprintf(`{"keys":[%s,{"kty":"RSA","kid":"odd","e":"AQAB","n":%q,"x5c":["MAA="],"x5t":"?"},null,
		{"kty":"RSA","kid":"short","e":"AQAB","n":%q},{"kty":"oct","kid":"shared","k":"hush"},
		{"kty":"RSA","kid":"sealing","use":"enc"}]}`,
		ecKey("e", e), base64.URLEncoding.EncodeToString(r.N.Bytes()), encode(r.N.Bytes()[:128]))
	var log bytes.Buffer
	v := verifier(auth.Config{Keys: set, Log: slog.New(slog.NewTextHandler(&log, nil))})
	expect(t, v, token(jwt.SigningMethodES384, e, members{"kid": "e"}, nil), ann)
	for _, name := range []string{"RS256", "RS384", "RS512", "PS256", "PS384", "PS512"} {
		expect(t, v, token(jwt.GetSigningMethod(name), r, members{"kid": "odd"}, nil), ann)
	}
	for word, want := range map[string]int{"kid=short": 1, "kid=shared": 1, "odd": 0, "sealing": 0, "hush": 0} {
		if got := strings.Count(log.String(), word); got != want {
			t.Errorf("the log has %q %d times, want %d:\n%s", word, got, want, &log)
		}
	}
}

func TestAFailedFirstReadDelaysNoToken(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for _, ended := range []time.Duration{0, 4 * time.Second} {
			var reads atomic.Int32
			v := verifier(auth.Config{ReadSecret: func(ctx context.Context) (string, error) {
				if reads.Add(1) == 1 {
					<-ctx.Done()
				}
				return secret, ctx.Err()
			}})
			time.Sleep(ended)
			expect(t, v, signed(nil), ann)
		}
	})
}

func TestAProcessThatFreezesReadsDuringRequests(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var reads atomic.Int32
		current, failure := secret, error(nil)
		v := verifier(auth.Config{Freezes: true, ReadSecret: func(context.Context) (string, error) {
			time.Sleep(time.Second)
			reads.Add(1)
			return current, failure
		}})
		lasting := signed(nil)
		after := func(pause time.Duration, want string, wantReads int32) {
			t.Helper()
			time.Sleep(pause)
			if expect(t, v, lasting, want); reads.Load() != wantReads {
				t.Errorf("%d reads have ended, want %d", reads.Load(), wantReads)
			}
		}
		after(2*time.Hour, ann, 1)
		failure = io.EOF
		after(2*time.Hour, ann, 2)
		after(10*time.Second, ann, 2)
		current, failure = "fresh "+secret, nil
		after(time.Minute, "401 the token's signature", 3)
	})
}

package auth_test

import (
	"bufio"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/rsa"
	"encoding/json"
	"flag"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/golang-jwt/jwt/v5"

	"distributed-counter/internal/http/auth"
	"distributed-counter/internal/settings"
)

var provider = flag.String("provider", "", "the `folder` in which testdata/provider is installed")

// manual returns the settings of each provider in docs/sign-in.md, with its placeholders filled in.
func manual(t *testing.T, fill *strings.Replacer) map[string]auth.Config {
	rows := map[string]auth.Config{}
	var names []string
	for line := range strings.Lines(string(must(os.ReadFile("../../../docs/sign-in.md")))) {
		cells := strings.Split(strings.ReplaceAll(strings.Trim(line, "| \n"), "`", ""), " | ")
		if len(cells) != 6 {
			continue
		}
		if names == nil {
			names = cells[2:6]
			continue
		}
		var environ []string
		for i, name := range names {
			environ = append(environ, name+"="+fill.Replace(cells[2+i]))
		}
		s, notes, err := settings.Load(environ)
		if err != nil || len(notes) > 0 {
			t.Fatalf("%s: notes %v, error %v; want neither", cells[0], notes, err)
		}
		rows[cells[0]] = s.Auth(nil)
	}
	return rows
}

// shape is a token as a provider documents it.
type shape struct {
	header, claims members
	want           string
}

const (
	uuid    = "5f0c1c5e-8a3b-4a57-9d0e-2b6f4c7a91d3"
	cognito = "https://cognito-idp.eu-west-1.amazonaws.com/eu-west-1_Pool"
	realm   = "https://login.example/realms/site"
	foreign = "COUNTER_TOKEN_AUDIENCE"
)

func viewer(id string) string { return "Viewer:" + id + " " }

var shapes = map[string][]shape{
	"Auth0": {
		{nil, members{"iss": issuer + "/", "aud": []string{"https://api.example", issuer + "/userinfo"}, "azp": "web",
			"sub": "google-oauth2|1043", "scope": "openid"}, viewer("google-oauth2|1043")},
		{members{"typ": "at+jwt"}, members{"iss": issuer + "/", "aud": "https://api.example", "client_id": "web",
			"sub": "auth0|65f1"}, viewer("auth0|65f1")},
	},
	"Cognito": {
		{members{"typ": nil}, members{"iss": cognito, "client_id": "web", "token_use": "access", "sub": uuid}, viewer(uuid)},
		{members{"typ": nil}, members{"iss": cognito, "aud": "app", "token_use": "id", "sub": uuid}, viewer(uuid)},
		{members{"typ": nil}, members{"iss": cognito, "client_id": "other", "token_use": "access", "sub": uuid}, foreign},
	},
	"Clerk": {
		{members{"cat": "cl_B7d4"}, members{"iss": issuer, "azp": "https://example.com", "sid": "sess_2a", "v": 2,
			"fva": []int{0, -1}, "sub": "user_2b"}, viewer("user_2b")},
		{nil, members{"iss": issuer, "azp": "https://blog.example.com", "sub": "user_2b"}, foreign},
		{nil, members{"iss": issuer, "azp": "https://example.com", "aud": "other", "sub": "user_2b"}, foreign},
		{nil, members{"iss": issuer, "sub": "user_2b"}, foreign},
	},
	"Firebase": {
		{nil, members{"iss": "https://securetoken.google.com/clips", "aud": "clips", "user_id": "Xk3v", "sub": "Xk3v",
			"firebase": members{"sign_in_provider": "password"}}, viewer("Xk3v")},
		{nil, members{"iss": "https://securetoken.google.com/other", "aud": "other", "sub": "Xk3v"}, "401 the token's iss"},
	},
	"Supabase": {
		{members{"alg": "ES256"}, members{"iss": "https://clips.supabase.co/auth/v1", "aud": "authenticated",
			"role": "authenticated", "is_anonymous": false, "sub": uuid}, viewer(uuid)},
	},
	"Keycloak": {
		{nil, members{"iss": realm, "aud": "account", "azp": "web", "typ": "Bearer", "sub": uuid}, viewer(uuid)},
		{nil, members{"iss": realm, "azp": "web", "typ": "Bearer", "sub": "f:ldap:ann"}, viewer("f:ldap:ann")},
		{nil, members{"iss": realm, "aud": "web", "azp": "web", "typ": "ID", "sub": uuid}, viewer(uuid)},
	},
	"Entra": {
		{nil, members{"iss": "https://login.microsoftonline.com/72f9/v2.0", "aud": "web", "azp": "spa", "ver": "2.0",
			"tid": "72f9", "oid": uuid, "sub": "HKZpfaHyWade"}, viewer(uuid)},
	},
	"Okta": {
		{members{"typ": nil}, members{"iss": issuer + "/oauth2/default", "aud": "api://default", "cid": "web", "ver": 1,
			"uid": "00u1a", "sub": "ann@example.com"}, viewer("00u1a")},
		{members{"typ": nil}, members{"iss": issuer + "/oauth2/default", "aud": "api://default", "cid": "job",
			"sub": "job"}, "401 the token's uid"},
	},
	"Google": {
		{nil, members{"iss": "https://accounts.google.com", "aud": "web", "azp": "web", "sub": "110169484474386276334"},
			viewer("110169484474386276334")},
		{nil, members{"iss": "accounts.google.com", "aud": "app", "sub": "1101"}, viewer("1101")},
		{nil, members{"iss": "accounts.google.com", "aud": "other", "azp": "web", "sub": "1101"}, foreign},
	},
}

// Each provider's tokens pass with the settings of its row. Only the URL of the keys is replaced.
func TestProvidersOfTheManual(t *testing.T) {
	r, e := must(rsa.GenerateKey(rand.Reader, 2048)), must(ecdsa.GenerateKey(elliptic.P256(), rand.Reader))
	keys := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprintf(w, `{"keys":[{"kty":"RSA","kid":"k","use":"sig","e":"AQAB","n":%q},%s]}`,
			encode(r.N.Bytes()), ecKey("k", e))
	}))
	defer keys.Close()
	rows := manual(t, strings.NewReplacer("DOMAIN", "login.example", "API_ID", "https://api.example", "CLIENT", "web, app",
		"REGION", "eu-west-1", "POOL", "eu-west-1_Pool", "ORIGIN", "https://example.com", "PROJECT", "clips",
		"REALM", "site", "TENANT", "72f9"))
	delete(rows, realProvider)
	if got, want := slices.Sorted(maps.Keys(rows)), slices.Sorted(maps.Keys(shapes)); !slices.Equal(got, want) {
		t.Fatalf("the manual has rows for %v, want %v", got, want)
	}
	for name, cfg := range rows {
		t.Run(name, func(t *testing.T) {
			cfg.Keys = keys.URL
			v := must(auth.New(cfg))
			for _, s := range shapes[name] {
				header, claims := members{"kid": "k"}, members{"aud": nil}
				maps.Copy(header, s.header)
				maps.Copy(claims, s.claims)
				if header["alg"] == "ES256" {
					expect(t, v, token(jwt.SigningMethodES256, e, header, claims), s.want)
				} else {
					expect(t, v, token(jwt.SigningMethodRS256, r, header, claims), s.want)
				}
			}
		})
	}
}

const realProvider = "oidc-provider (npm)"

// A user signs in at a real OpenID provider, whose tokens pass with the settings of its row.
func TestRealProvider(t *testing.T) {
	if *provider == "" {
		t.Skip("make test-clients runs this test")
	}
	cmd := exec.CommandContext(t.Context(), "node", "provider.mjs")
	cmd.Dir, cmd.Stderr = *provider, os.Stderr
	lines := bufio.NewScanner(must(cmd.StdoutPipe()))
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { cmd.Wait() })
	var issued struct{ Issuer, ID, Access, Foreign string }
	for lines.Scan() && json.Unmarshal(lines.Bytes(), &issued) != nil { // the provider prints notices, too
	}
	if issued.Issuer == "" {
		t.Fatal("the provider ended without tokens")
	}
	fill := strings.NewReplacer("https://DOMAIN", issued.Issuer, "CLIENT", "web", "API_ID", "urn:likes")
	v := must(auth.New(manual(t, fill)[realProvider]))
	expect(t, v, "Bearer "+issued.ID, ann)
	expect(t, v, "Bearer "+issued.Access, ann)
	expect(t, v, "Bearer "+issued.Foreign, foreign)
}

package auth_test

import (
	"crypto/hmac"
	"crypto/sha256"
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/go-jose/go-jose/v4"
	"github.com/go-jose/go-jose/v4/json"
	"github.com/go-jose/go-jose/v4/jwt"

	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/http/auth"
	"distributed-counter/internal/testing/race"
)

const secondSecret = "second " + secret

// released returns the viewer of a token as go-jose alone finds it. It returns "" for
// a token that is refused. The settings are those of [compare].
func released(token, claim string) string {
	token = strings.TrimSpace(token)
	signed, err := jose.ParseSignedCompact(token, []jose.SignatureAlgorithm{jose.HS256})
	if err != nil || len(token) > 8<<10 {
		return ""
	}
	if typ, has := signed.Signatures[0].Header.ExtraHeaders[jose.HeaderType]; has {
		name := strings.TrimPrefix(strings.ToLower(fmt.Sprint(typ)), "application/")
		if name != "jwt" && name != "at+jwt" {
			return ""
		}
	}
	for _, key := range []string{secret, secondSecret} {
		if payload, err := signed.Verify([]byte(key)); err == nil {
			return releasedViewer(payload, claim)
		}
	}
	return ""
}

func releasedViewer(payload []byte, claim string) string {
	var c struct {
		Issuer    string           `json:"iss"`
		Audience  *jwt.Audience    `json:"aud"`
		Expiry    *jwt.NumericDate `json:"exp"`
		NotBefore *jwt.NumericDate `json:"nbf"`
	}
	var all map[string]json.RawMessage
	if json.Unmarshal(payload, &c) != nil || json.Unmarshal(payload, &all) != nil {
		return ""
	}
	text := func(name string) (value string) {
		if json.Unmarshal(all[name], &value) != nil && strings.Trim(string(all[name]), "0123456789") == "" {
			return string(all[name])
		}
		return value
	}
	audience := []string{text("azp")}
	if c.Audience != nil && len(*c.Audience) > 0 {
		audience = *c.Audience
	} else if client := text("client_id"); client != "" {
		audience = []string{client}
	}
	id := text(claim)
	switch {
	case c.Issuer == "counter:guests" && strings.HasPrefix(text("sub"), "guest:"):
		id = text("sub")
	case c.Issuer != "site", !slices.Contains(audience, "likes"), strings.HasPrefix(id, "guest:"):
		return ""
	}
	now := time.Now()
	if c.Expiry == nil || *c.Expiry > 1e11 || !now.Before(c.Expiry.Time()) ||
		c.NotBefore.Time().After(now.Add(time.Minute)) || pairs.CheckViewer(id) != nil {
		return ""
	}
	return id
}

const usualClaims = `{"iss":"site","aud":"likes","exp":9999999999,"sub":"ann","uid":7}`

var oddHeaders = []string{
	`{"alg":"HS256","typ":"JWT"}`, `{"alg":"HS256"}`, ` {"typ":"application/AT+jwt", "kid":"1", "alg":"HS256"} `,
	`{"\u0061lg":"HS256"}`, `{"ALG":"HS256"}`, `{"alg":"hs256"}`, `{"alg":"HS256","ALG":"none","TYP":"other"}`,
	`{"alg":"none"}`, `{"alg":"HS512"}`, `{"alg":"none","alg":"HS256"}`, `{"alg":"HS256","typ":"other","typ":"JWT"}`,
	`{"alg":"HS256","typ":"other"}`, `{"alg":"HS256","typ":null}`, `{"alg":"HS256","kid":1}`,
	`{"alg":"HS256","crit":["exp"]}`, `{"alg":"HS256","crit":[]}`, `{"alg":"HS256","crit":"b64"}`,
	`{"alg":"HS256","CRIT":["exp"]}`, `{"alg":"HS256","crit":["b64"]}`, `{"alg":"HS256","crit":["b64"],"b64":false}`,
	`{"alg":"HS256","b64":false}`, `{"alg":"HS256","b64":true}`, `{"alg":"HS256","b64":null}`,
	`{"alg":"HS256","b64":"no"}`, `{"alg":"HS256","\u006264":false}`, `{"alg":"HS256","x5c":["?"]}`,
	`{"alg":"HS256","jwk":{}}`, `{"alg":"HS256","jwk":{"kty":"oct","k":"` + encode([]byte(secret)) + `"}}`,
	`{"alg":"HS256","jwk":{"kty":"OKP","crv":"Ed25519","x":"11qYAYKxCrfVS_7TyWQHOg7hcvPapiMlrwIaaPcHURo"}}`,
	`{"alg":"HS256","x":1e999}`, `{"alg":"HS256","x":{"a":1,"a":2}}`, "{\"alg\":\"HS256\",\"kid\":\"\xff\"}",
	`{"alg":"HS256"}x`, `null`, ``,
}

var oddValues = []string{
	`null`, `true`, `""`, `"likes"`, `"\u0073ite"`, `"guest:1"`, `"\ud800"`, "\"a\xff\"", `"9999999999"`, `[]`,
	`["x","likes"]`, `["likes",1]`, `{"a":1,"a":2}`, `0`, `-0`, `-1`, `007`, ` 42 `, `4.0`, `1e10`, `1e999`,
	`9999999999.5`, `100000000001`, `18446744073709551617`,
}

// oddClaims returns payloads in which each claim in turn is odd, repeated, or spelled in another way.
func oddClaims() []string {
	all := []string{usualClaims, " " + usualClaims + "\n", usualClaims + "{}", "\ufeff" + usualClaims, `null`, `[]`, ``,
		`{"iss":"counter:guests","sub":"guest:1","exp":9999999999}`, "{\"\xff\":1,\"\xfe\":2," + usualClaims[1:],
		`{"ſub":"bob",` + usualClaims[1:]}
	for _, name := range []string{"iss", "aud", "exp", "nbf", "sub", "uid", "client_id", "azp", "other"} {
		upper := strings.ToUpper(name)
		without := strings.Replace(usualClaims, name, upper, 1)
		if name == "client_id" || name == "azp" {
			without = strings.Replace(usualClaims, `"likes"`, `[]`, 1)
		}
		all = append(all, without, fmt.Sprintf(`{%q:null,%[1]q:null,%s`, name, without[1:]))
		for _, value := range oddValues {
			all = append(all, fmt.Sprintf(`{%q:%s,%s`, name, value, without[1:]))
		}
		for _, again := range []string{name, upper, fmt.Sprintf(`\u%04x%s`, name[0], name[1:])} {
			all = append(all, strings.Replace(usualClaims, "}", `,"`+again+`":9999999998}`, 1))
		}
	}
	return all
}

func signature(text, key string) string {
	mac := hmac.New(sha256.New, []byte(key))
	mac.Write([]byte(text))
	return encode(mac.Sum(nil))
}

// oddBase64 returns other spellings of a segment. The last one sets an unused bit, if there is one.
func oddBase64(s string) []string {
	if s == "" {
		return nil
	}
	last := len(s) - 1
	return []string{"", s + strings.Repeat("=", 4-len(s)%4), s[:last] + "\r\n" + s[last:], " " + s,
		strings.NewReplacer("-", "+", "_", "/").Replace(s), s[:last] + string(rune(s[last]+1))}
}

// signings returns tokens that are signed in several ways.
func signings(header, claims string) []string {
	head := encode([]byte(header)) + "."
	text := head + encode([]byte(claims))
	return []string{
		text + "." + signature(text, secret), text + "." + signature(text, secondSecret),
		text + "." + signature(text, "wrong"), text + "." + signature(head+claims, secret), // as b64:false demands
	}
}

// spellings returns tokens with odd base64 in each segment, signed before and after that change.
func spellings(header, claims string) (tokens []string) {
	usual := strings.Split(signings(header, claims)[0], ".")
	for i, segment := range usual {
		for _, odd := range oddBase64(segment) {
			parts := slices.Clone(usual)
			parts[i] = odd
			text := parts[0] + "." + parts[1]
			tokens = append(tokens, text+"."+parts[2], text+"."+signature(text, secret))
		}
	}
	return tokens
}

func identify(v *auth.Verifier, token string) (auth.Caller, error) {
	return v.Identify(&http.Request{Header: http.Header{"Authorization": {"Bearer " + token}}})
}

// compare checks tokens against [released], before and after their headers are known. It returns how often one was
// accepted.
func compare(t *testing.T, tokens []string) (accepted int) {
	t.Helper()
	for _, claim := range []string{"sub", "uid"} {
		v := must(auth.New(auth.Config{Issuer: "site", Audience: "likes", Viewer: claim, Guests: true,
			Secret: secret, SecondSecret: secondSecret}))
		for _, token := range slices.Concat(tokens, tokens) {
			v.ForgetTokens()
			got, err := identify(v, token)
			if want := released(token, claim); got.Viewer != want || (err == nil) != (want != "") {
				t.Fatalf("%q by %s: got %q and %v, want %q", token, claim, got.Viewer, err, want)
			}
			if err == nil {
				accepted++
			}
		}
	}
	return accepted
}

func TestSameTokensAsReleased(t *testing.T) {
	race.SkipSlow(t)
	var ofHeaders, ofClaims int
	for _, header := range oddHeaders {
		ofHeaders += compare(t, append(signings(header, usualClaims), spellings(header, usualClaims)...))
	}
	for _, claims := range oddClaims() {
		ofClaims += compare(t, signings(oddHeaders[0], claims))
	}
	if ofHeaders == 0 || ofClaims == 0 {
		t.Errorf("accepted %d odd headers and %d odd claims, want some of each", ofHeaders, ofClaims)
	}
}

func TestSameMutatedTokensAsReleased(t *testing.T) {
	race.SkipSlow(t)
	random := rand.New(rand.NewPCG(1, 2))
	pick := func(from []string) string { return from[random.IntN(len(from))] }
	pieces := append(strings.Split("{}[]\",:\\ .=-0eA\x00\xff", ""), "", `"sub":"bob",`, `"b64":false,`)
	mutate := func(s string) string {
		at := random.IntN(len(s) + 1)
		return s[:at] + pick(pieces) + s[min(at+random.IntN(2), len(s)):]
	}
	claims := oddClaims()
	accepted := 0
	for range 300 {
		tokens := append(signings(oddHeaders[0], mutate(pick(claims))), signings(mutate(pick(oddHeaders)), usualClaims)...)
		accepted += compare(t, append(tokens, mutate(tokens[0])))
	}
	if accepted == 0 {
		t.Error("no token was accepted")
	}
}

func FuzzSameTokensAsReleased(f *testing.F) {
	claims := oddClaims()
	for i, header := range oddHeaders {
		f.Add(header, usualClaims, uint8(i))
		f.Add(oddHeaders[0], claims[i*len(claims)/len(oddHeaders)], uint8(i))
	}
	f.Fuzz(func(t *testing.T, header, claims string, spelling uint8) {
		odd := spellings(header, claims)
		compare(t, append(signings(header, claims), odd[int(spelling)%len(odd)]))
	})
}

// The comparisons above would also pass if no token took the shortcut.
func TestAKnownHeaderSavesWork(t *testing.T) {
	v := must(auth.New(auth.Config{Issuer: "site", Audience: "likes", Secret: secret}))
	token := signings(oddHeaders[0], usualClaims)[0]
	got := testing.AllocsPerRun(100, func() {
		v.ForgetTokens()
		must(identify(v, token))
	})
	whole := testing.AllocsPerRun(100, func() { released(token, "sub") })
	if got > 0.6*whole {
		t.Errorf("%.0f allocations, want at most 0.6 of go-jose's %.0f", got, whole)
	}
}

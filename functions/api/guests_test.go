package api_test

import (
	"encoding/json"
	"regexp"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"distributed-counter/functions/api"
	"distributed-counter/internal/http/auth"
)

func withGuests(perHour int) func(*api.Config) {
	return func(c *api.Config) {
		c.Auth = auth.Config{Secret: strings.Repeat("s", 32), Guests: true, GuestsPerHour: perHour}
		c.Viewers, c.Auth.Anonymous, c.AddressHeader = viewersOn, auth.Off, "X-Forwarded-For"
	}
}

func TestGuests(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, withGuests(2))
		w.start(topic, viewersOn.Intents)
		admit := func(headers ...string) (bearer, id string) {
			t.Helper()
			got := serve(w.api, request("POST", "/guests", "", headers...))
			var answer struct{ Token, Viewer string }
			json.Unmarshal(got.Body.Bytes(), &answer)
			bearer = "Bearer " + answer.Token
			json.Unmarshal(serve(w.api, request("GET", "/whoami", "", "Authorization", bearer)).Body.Bytes(), &answer)
			if !regexp.MustCompile(`^guest:[0-9a-f]{32}$`).MatchString(answer.Viewer) ||
				!strings.Contains(got.Header().Get("Cache-Control"), "no-store") {
				t.Fatalf("got %d %v %s for %q, want a guest's token", got.Code, got.Header(), got.Body, answer.Viewer)
			}
			return bearer, answer.Viewer
		}
		expect := func(status int, method, path string, headers ...string) {
			t.Helper()
			if got := serve(w.api, request(method, path, "", headers...)); got.Code != status {
				t.Errorf("%s %s: got %d %s, want %d", method, path, got.Code, got.Body, status)
			}
		}

		expect(403, "POST", "/guests", "Origin", "https://foreign.example") // and uses up nothing
		bearer, first := admit()
		_, second := admit()
		if first == second {
			t.Errorf("two guests are both %s", first)
		}
		refused := serve(w.api, request("POST", "/guests", ""))
		if wait := refused.Header().Get("Retry-After"); refused.Code != 429 || wait != "1800" {
			t.Errorf("the third guest: got %d with Retry-After %q, want 429 and half an hour", refused.Code, wait)
		}
		admit("X-Forwarded-For", "192.0.2.77")
		if _, renewed := admit("Authorization", bearer); renewed != first {
			t.Errorf("the renewal of %s is %s", first, renewed)
		}

		expect(202, "PUT", "/viewers/me/likes/cat", "Authorization", bearer)
		expect(202, "DELETE", "/viewers/me/likes/cat", "Authorization", bearer)
		expect(202, "DELETE", "/viewers/me", "Authorization", bearer)
		expect(403, "DELETE", "/viewers/"+second, "Authorization", bearer)
		expect(401, "DELETE", "/viewers/"+second)
		expect(403, "POST", "/videos/cat/likes", "Authorization", bearer)

		time.Sleep(30 * time.Minute)
		admit()
		expect(429, "POST", "/guests")
	})
}

func withSecret(more string) string {
	return `{"secret":"0123456789abcdef0123456789abcdef"` + more + "}"
}

// secretsGuest is the guest of [withSecret]. Likes are stored under it, so it must never change.
const secretsGuest = "guest:3eb1bd439947eb762998e566ccc2e099"

type admission struct {
	Status                 int
	Token, Receipt, Viewer string
}

func (w *world) admit(body string, headers ...string) admission {
	got := serve(w.api, request("POST", "/guests", body, headers...))
	var a admission
	json.Unmarshal(got.Body.Bytes(), &a)
	json.Unmarshal(serve(w.api, request("GET", "/whoami", "", "Authorization", "Bearer "+a.Token)).Body.Bytes(), &a)
	a.Status = got.Code
	return a
}

func TestASecretIsAlwaysTheSameGuest(t *testing.T) {
	for _, site := range []string{"s", "t"} {
		synctest.Test(t, func(t *testing.T) {
			w := newWorld(t, func(c *api.Config) { withGuests(3)(c); c.Auth.Secret = strings.Repeat(site, 32) })
			if got := w.admit(withSecret(`,"like":"cat"`)); got.Status != 503 {
				t.Errorf("a like without Kafka: got %+v, want 503", got)
			}
			w.start(topic, viewersOn.Intents)
			time.Sleep(time.Second) // until the API tries Kafka again
			first, other := w.admit(withSecret(`,"like":42`)), w.admit("")
			if first.Viewer != secretsGuest || first.Receipt == "" {
				t.Errorf("got %+v, want %s and a receipt", first, secretsGuest)
			}
			// The limit is used up, and only the guest's own token is exempt.
			if got := w.admit(withSecret(""), "Authorization", "Bearer "+other.Token); got.Status != 429 {
				t.Errorf("with another guest's token: got %+v, want 429", got)
			}
			got := w.admit(withSecret(""), "Authorization", "Bearer "+first.Token)
			if got.Viewer != secretsGuest || got.Receipt != "" {
				t.Errorf("the renewal: got %+v, want %s and no receipt", got, secretsGuest)
			}
		})
	}
}

func TestBodiesOfGuests(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, func(c *api.Config) { withGuests(0)(c); c.ListedOnly = true })
		for status, bodies := range map[int][]string{
			200: {"{}", "null", "{ }", "\ufeff" + withSecret("")},
			400: {"hello", `{"from":"like-button"}`, `{"like":"cat"}`, `{"secret":null}`, "secret=" + strings.Repeat("a", 32), withSecret(","),
				strings.ToUpper(withSecret("")), withSecret(`,"video":"cat"`), withSecret(`,"like":""`),
				withSecret(`,"like":"\ud83d"`), withSecret(`,"like":"a","like":"b"`)},
			404: {withSecret(`,"like":"not listed"`)},
		} {
			for _, body := range bodies {
				if got := w.admit(body); got.Status != status {
					t.Errorf("%s: got %+v, want %d", body, got, status)
				}
			}
		}
	})
}

func TestLimitsOfAnAddressAreLogged(t *testing.T) {
	for setting, change := range map[string]func(*api.Config){
		"COUNTER_GUESTS_PER_HOUR": withGuests(1),
		"COUNTER_API_RATE":        func(c *api.Config) { withGuests(0)(c); c.Rate = 1 },
	} {
		synctest.Test(t, func(t *testing.T) {
			w := newWorld(t, change)
			for round := 1; round <= 2; round++ {
				for range 150 {
					serve(w.api, request("POST", "/guests", ""))
				}
				if got := strings.Count(w.log.String(), setting); got != round {
					t.Errorf("%d lines name %s, want %d: %s", got, setting, round, w.log.String())
				}
				time.Sleep(10 * time.Minute)
			}
		})
	}
}

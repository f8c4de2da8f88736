package stack_test

import (
	"encoding/json"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"

	"distributed-counter/internal/settings"
	"distributed-counter/internal/testing/race"
	"distributed-counter/standalone/stack"
)

// guests holds the settings that [visitAsGuest] needs beside [tokens].
var guests = []string{"COUNTER_GUESTS=on", "COUNTER_GUESTS_PER_HOUR=1"}

// visitAsGuest likes as a guest, signs in, and moves the likes as the button does. It sends its writes to the API at
// host:port/stage.
func visitAsGuest(t *testing.T, s settings.Settings, at *stack.Place, api string) {
	guest := &visitor{t: t, at: at, api: api}
	first, err := http.Post("http://"+api+"/guests", "text/plain;charset=UTF-8",
		strings.NewReader(`{"secret":"0123456789abcdef0123456789abcdef","like":"é猫"}`))
	if err != nil {
		t.Fatal(err)
	}
	defer first.Body.Close()
	var answer struct{ Token, Receipt, Detail string }
	if err := json.NewDecoder(first.Body).Decode(&answer); err != nil || answer.Receipt == "" {
		t.Fatalf("the first like: %s %+v, error %v; want a receipt", first.Status, answer, err)
	}
	guest.token, guest.receipt = answer.Token, answer.Receipt
	guest.send("POST", api+"/guests", 200, &answer) // renews
	guest.token = answer.Token
	guest.lists("é猫")
	guest.write("DELETE", "/likes/"+url.PathEscape("é猫"))
	(&visitor{t: t}).send("POST", api+"/guests", 429, new(any))
	var caller struct{ Viewer string }
	if guest.send("GET", at.Page+"/whoami", 200, &caller); !strings.HasPrefix(caller.Viewer, "guest:") {
		t.Fatalf("the gateway takes the guest for %q", caller.Viewer)
	}
	for _, video := range []string{"dog", "cat", "cat"} {
		guest.write("PUT", "/likes/"+video)
	}
	guest.likes("cat", "dog")
	guest.totals("cat,dog", "[{1} {1}]")

	ann := signIn(t, s, at, "auth0|ann")
	ann.api = api
	ann.send("DELETE", api+"/viewers/"+caller.Viewer, 403, new(any))
	(&visitor{t: t}).send("DELETE", api+"/viewers/"+caller.Viewer, 401, new(any))
	ann.write("PUT", "/likes/cat")
	guest.write("DELETE", "/likes/cat")
	guest.likes("dog")
	guest.write("DELETE", "")
	guest.likes()
	ann.likes("cat")
	ann.totals("cat,dog", "[{1} {0}]")
}

func TestGuests(t *testing.T) {
	race.SkipShort(t)
	t.Parallel()
	s := small(t, t.TempDir(), slices.Concat(guests, tokens)...)
	place, _ := startInMemory(t, s)
	var config struct{ Guests bool }
	if (&visitor{t: t}).send("GET", place.Page+"/config.json", 200, &config); !config.Guests {
		t.Error("/config.json does not announce guests")
	}
	visitAsGuest(t, s, &place, place.API)
}

package auth_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"distributed-counter/internal/http/auth"
	"distributed-counter/likes"
)

const ticketSecret = "0123456789abcdef0123456789abcdef"

func ticketVerifier(t testing.TB, tickets auth.Tickets) *auth.Verifier {
	v, err := auth.New(auth.Config{Tickets: tickets})
	if err != nil {
		t.Fatal(err)
	}
	return v
}

func ticket(t testing.TB, secret string, video likes.VideoID, expires time.Time) string {
	text, err := auth.Tickets{Secret: secret}.Sign(auth.LikeAndSee, video, expires)
	if err != nil {
		t.Fatal(err)
	}
	return text
}

// Python's hmac has made this ticket. Sites keep such tickets in their pages.
func TestTicketVector(t *testing.T) {
	if got, want := ticket(t, ticketSecret, "café/42", time.Unix(1800000000, 0)), "1800000000.yNB7IXXt3G5I5gzZ-S0hS4cumpsq4O_D45-Fuimelos"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestTicketFaults(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		second := strings.Repeat("s", 32)
		v := ticketVerifier(t, auth.Tickets{Secret: ticketSecret, SecondSecret: second})
		soon := time.Now().Add(time.Second)
		good := ticket(t, ticketSecret, "cat", soon)
		_, mac, _ := strings.Cut(good, ".")
		for _, c := range []struct{ ticket, fault string }{
			{good, ""},
			{good + "=", ""},
			{" " + good + "\n", ""},
			{ticket(t, second, "cat", soon), ""},
			{ticket(t, ticketSecret, "cat", time.Time{}), ""},
			{"", "missing"},
			{"undefined", "form"},
			{mac, "form"},
			{good[:len(good)-1], "form"},
			{good + "A", "form"},
			{"0." + mac, "not for this video"},
			{"0" + good, "not for this video"},
			{"l" + good, "not for this video"},
			{ticket(t, ticketSecret, "dog", soon), "not for this video"},
			{ticket(t, strings.Repeat("x", 32), "cat", soon), "not for this video"},
			{ticket(t, ticketSecret, "cat", time.Now()), "expired"},
			{auth.SignAnyExpiry(ticketSecret, fmt.Sprint(soon.UnixMilli()), "cat"), "milliseconds"},
			{auth.SignAnyExpiry(ticketSecret, fmt.Sprint("m", soon.Unix()), "cat"), "form"},
		} {
			for _, use := range []auth.Use{auth.Read, auth.Like} {
				gate, _ := v.Gate(t.Context(), auth.Caller{Viewer: "ann", Local: true}, use)
				_, err := gate.Admit("cat", c.ticket)
				if (err == nil) != (c.fault == "") || err != nil && !strings.Contains(err.Error(), c.fault) {
					t.Errorf("%q for use %d: got %v, want %q", c.ticket, use, err, c.fault)
				}
			}
		}
		time.Sleep(time.Second)
		gate, _ := v.Gate(t.Context(), auth.Caller{}, auth.Read)
		if _, err := gate.Admit("cat", good); err == nil {
			t.Error("a ticket that was valid outlasts its expiry")
		}
		if _, err := gate.Admit("dog", ticket(t, ticketSecret, "cat", time.Time{})); err == nil {
			t.Error("a ticket that was valid opens another video")
		}
	})
}

// Python's hmac has made these tickets too.
func TestKindsOfTickets(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		v := ticketVerifier(t, auth.Tickets{Secret: ticketSecret})
		for text, allowed := range map[string][]auth.Use{
			"1800000000.yNB7IXXt3G5I5gzZ-S0hS4cumpsq4O_D45-Fuimelos":  {auth.Read, auth.Like},
			"s1800000000.SHqMOZ9PPFpRW_WC0wrkIiATjc17BcBfwa6KyTvUSSU": {auth.Read},
			"l1800000000.H98ROz6v4KSnu4b0JRaxl4nqC13PtUoz_DS3jjtyF1M": {auth.Like},
			"h1800000000.k9kCRe7v-73FoHUwtnOYMD7jMWsCuZPZxpCw3lgTM8c": {auth.Read, auth.Hearts},
		} {
			kind := auth.KindOf(text)
			if got, _ := (auth.Tickets{Secret: ticketSecret}).Sign(kind, "café/42", time.Unix(1800000000, 0)); got != text {
				t.Errorf("got %s, want %s", got, text)
			}
			for _, use := range []auth.Use{auth.Read, auth.Like, auth.Hearts} {
				gate, _ := v.Gate(t.Context(), auth.Caller{}, use)
				for _, letter := range []auth.Kind{"", "s", "l", "h", "m", "H", "x", "hh"} {
					_, err := gate.Admit("café/42", string(letter)+text[len(kind):])
					if want := letter == kind && slices.Contains(allowed, use); (err == nil) != want {
						t.Errorf("%s with the letter %q, for use %d: got %v", text, letter, use, err)
					}
				}
			}
		}
	})
}

func TestWhoNeedsTickets(t *testing.T) {
	all, ofLikes := auth.Tickets{Secret: ticketSecret}, auth.Tickets{Secret: ticketSecret, LikesOnly: true}
	for _, c := range []struct {
		tickets    auth.Tickets
		caller     auth.Caller
		read, like bool
	}{
		{auth.Tickets{}, auth.Caller{}, false, false},
		{all, auth.Caller{}, true, true},
		{all, auth.Caller{Reader: "owner"}, false, true},
		{all, auth.Caller{Server: "shop"}, false, false},
		{ofLikes, auth.Caller{}, false, true},
	} {
		for use, want := range map[auth.Use]bool{auth.Read: c.read, auth.Like: c.like} {
			gate, _ := ticketVerifier(t, c.tickets).Gate(t.Context(), c.caller, use)
			if _, err := gate.Admit("cat", ""); (err != nil) != want {
				t.Errorf("%+v, use %d: got %v", c, use, err)
			}
		}
	}
}

func TestRefusalNamesEachVideo(t *testing.T) {
	gate, _ := ticketVerifier(t, auth.Tickets{Secret: ticketSecret}).Gate(t.Context(), auth.Caller{}, auth.Read)
	dog := ticket(t, ticketSecret, "dog", time.Time{})
	admitted, err := gate.AdmitAll([]likes.VideoID{"cat", "dog", "owl"}, []string{dog, dog})
	if refusal, _ := errors.AsType[auth.Refusal](err); admitted != nil || !slices.Equal(refusal.Videos, []likes.VideoID{"cat", "owl"}) {
		t.Errorf("got %v, %+v", admitted, refusal)
	}
}

// A Lambda that cannot read its secret admits nothing. It follows a rotation without a restart.
func TestTicketSecretIsRead(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		stored, next := "", strings.Repeat("n", 32)
		v, err := auth.New(auth.Config{Freezes: true, Tickets: auth.Tickets{
			ReadSecret: func(context.Context) (string, error) { return stored, nil }}})
		if err != nil {
			t.Fatal(err)
		}
		status := func(secret string) int {
			gate, err := v.Gate(t.Context(), auth.Caller{}, auth.Like)
			if err == nil {
				_, err = gate.Admit("cat", ticket(t, secret, "cat", time.Time{}))
			}
			refusal, _ := errors.AsType[auth.Refusal](err)
			return refusal.Status
		}
		for _, step := range []struct {
			stored    string
			old, next int
		}{
			{"", 503, 503},
			{ticketSecret, 0, 403},
			{fmt.Sprintf(`{"COUNTER_TICKET_SECRET":%q,"COUNTER_TICKET_SECOND_SECRET":%q}`, next, ticketSecret), 0, 0},
			{next, 403, 0},
		} {
			stored = step.stored
			time.Sleep(2 * time.Hour)
			if old, next := status(ticketSecret), status(next); old != step.old || next != step.next {
				t.Errorf("%+v: got %d and %d", step, old, next)
			}
		}
	})
}

func BenchmarkTicket(b *testing.B) {
	gate, _ := ticketVerifier(b, auth.Tickets{Secret: ticketSecret}).Gate(b.Context(), auth.Caller{}, auth.Read)
	const video = "93f98662-8907-4f43-bb4c-280501481046"
	text := ticket(b, ticketSecret, video, time.Now().Add(time.Hour))
	b.ReportAllocs()
	for b.Loop() {
		if _, err := gate.Admit(video, text); err != nil {
			b.Fatal(err)
		}
	}
}

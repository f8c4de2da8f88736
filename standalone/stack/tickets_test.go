package stack_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"distributed-counter/internal/http/auth"
	"distributed-counter/internal/testing/race"
	"distributed-counter/likes"
	"distributed-counter/standalone/stack"
)

// operation is a request of one of the two OpenAPI documents.
type operation struct {
	name       string // as in strangersMay, but with the names of the variables
	method     string
	url        string // with {id}, {video} and {viewer}
	parameters []string
}

func operations(t *testing.T, at stack.Place) (all []operation) {
	t.Helper()
	type parameter struct {
		Name, In string
		Ref      string `json:"$ref"`
	}
	for server, base := range map[string]string{"API": at.API, "gateway": at.Page} {
		var document struct {
			Paths      map[string]map[string]struct{ Parameters []parameter }
			Components struct{ Parameters map[string]parameter }
		}
		_, body := ask(t, "GET", at.Page+"/docs/openapi-"+strings.ToLower(server)+".json")
		if err := json.Unmarshal([]byte(body), &document); err != nil || len(document.Paths) == 0 {
			t.Fatalf("the %s lists no routes: %v: %.200s", server, err, body)
		}
		for path, item := range document.Paths {
			for method, described := range item {
				op := operation{method: strings.ToUpper(method), url: base + path}
				op.name = server + " " + op.method + " " + path
				for _, p := range described.Parameters {
					if _, name, shared := strings.Cut(p.Ref, "/parameters/"); shared {
						p = document.Components.Parameters[name]
					}
					if p.In == "query" {
						op.parameters = append(op.parameters, p.Name)
					}
				}
				all = append(all, op)
			}
		}
	}
	return all
}

// usual returns the URL, to which a parameter can be appended, and the body of the operation's ordinary request for a video.
func (op operation) usual(viewer, video, ticket string) (url, body string) {
	url = strings.NewReplacer("{id}", video, "{video}", video, "{viewer}", viewer).Replace(op.url) + "?_=1"
	switch op.name {
	case "API POST /likes":
		return url, `{"likes":[{"video":"` + video + `","key":"k","ticket":"` + ticket + `"}]}`
	case "API POST /erasures":
		return url, `{"videos":["never-liked"]}`
	case "gateway POST /statistics":
		body = `{"videos":["` + video + `"]}`
	case "API POST /guests":
		body = `{"secret":"` + strings.Repeat("5", 32) + `","like":"` + video + `"}`
	}
	if slices.Contains(op.parameters, "ids") {
		url += "&ids=" + video
	}
	if slices.Contains(op.parameters, "counts") {
		url += "&counts=1"
	}
	if ticket != "" && slices.Contains(op.parameters, "ticket") {
		url += "&ticket=" + ticket
	}
	return url, body
}

// Every request needs a ticket, unless it is listed here with the status that a signed-in visitor gets.
var withoutTickets = map[string]int{
	"API DELETE /viewers/{viewer}/likes/{video}": 202,
	"API DELETE /viewers/{viewer}":               202,
	"gateway GET /config.json":                   200,
	"gateway GET /whoami":                        200,
	"gateway GET /replica":                       200,

	// These need a key.
	"API GET /videos/metadata":            403,
	"API POST /erasures":                  403,
	"gateway GET /videos/trending":        403,
	"gateway GET /videos/trending/stream": 403,
	"gateway GET /likes/history":          403,
	"gateway GET /likes/sum":              403,
	"gateway POST /statistics":            403,
}

// openSite starts a site on which only tickets hold a visitor back. It returns the header of a server and of a user.
func openSite(t *testing.T, environ ...string) (at stack.Place, server, user string) {
	key, entry, _ := auth.NewServerKey("shop")
	tokens := auth.Config{Issuer: "site", Audience: "likes", Secret: strings.Repeat("s", 32)}
	token, err := tokens.Sign("ann", time.Now().Add(time.Hour))
	if err != nil {
		t.Fatal(err)
	}
	at, _ = startInMemory(t, small(t, t.TempDir(), append(environ, "COUNTER_API_KEYS="+entry, "COUNTER_ANONYMOUS=open",
		"COUNTER_TOKEN_ISSUER=site", "COUNTER_TOKEN_AUDIENCE=likes", "COUNTER_TOKEN_SECRET="+tokens.Secret, "COUNTER_GUESTS=on")...))
	server = "Authorization: Bearer " + key
	decided(t, "GET", at.Page+"/videos/cat/likes", "", server)
	return at, server, "Authorization: Bearer " + token
}

// decided repeats a request while the stack is too busy to decide.
func decided(t *testing.T, method, url, body string, headers ...string) (status int, answer string) {
	t.Helper()
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(50 * time.Millisecond) {
		resp, answer := request(t, method, url, body, headers...)
		if resp.StatusCode != http.StatusServiceUnavailable || time.Now().After(deadline) {
			return resp.StatusCode, answer
		}
	}
}

var tickets = auth.Tickets{Secret: strings.Repeat("t", 32)}

func ticketOfKind(kind auth.Kind, video likes.VideoID) string {
	ticket, _ := tickets.Sign(kind, video, time.Now().Add(time.Hour))
	return ticket
}

func TestEveryRouteChecksTickets(t *testing.T) {
	race.SkipShort(t)
	t.Parallel()
	sign := func(video likes.VideoID, life time.Duration) string {
		ticket, _ := tickets.Sign(auth.LikeAndSee, video, time.Now().Add(life))
		return ticket
	}
	at, server, user := openSite(t, "COUNTER_TICKET_SECRET="+tickets.Secret, "COUNTER_VIDEO_IDS=cat|dog")
	unseen := maps.Clone(withoutTickets)
	for _, op := range operations(t, at) {
		send := func(viewer, video, ticket, header string) (int, string) {
			url, body := op.usual(viewer, video, ticket)
			return decided(t, op.method, url, body, header)
		}
		if status, answer := send("bob", "cat", "", server); status/100 != 2 {
			t.Errorf("%s with a server key: %d %s", op.name, status, answer)
		}
		if want, listed := withoutTickets[op.name]; listed {
			delete(unseen, op.name)
			if status, answer := send("me", "cat", "", user); status != want {
				t.Errorf("%s: %d %s, want %d", op.name, status, answer, want)
			}
			continue
		}
		reads := strings.HasPrefix(op.name, "gateway")
		for kind, allowed := range map[auth.Kind]bool{
			auth.LikeAndSee: true, auth.OnlySee: reads, auth.OnlyLike: !reads, auth.HeartsAndSee: reads || op.name == "API POST /likes",
		} {
			status, answer := send("me", "cat", ticketOfKind(kind, "cat"), user)
			refused := status == http.StatusForbidden && strings.Contains(answer, `"refused":["cat"]`)
			if allowed && status/100 != 2 || !allowed && !refused {
				t.Errorf("%s with a ticket of the kind %q: %d %s", op.name, kind, status, answer)
			}
		}
		// The video cat has likes, and the site has no video owl.
		for _, ticketOf := range []func(likes.VideoID) string{
			func(likes.VideoID) string { return "" },
			func(likes.VideoID) string { return sign("dog", time.Hour) },
			func(video likes.VideoID) string { return sign(video, -time.Second) },
		} {
			status, ofCat := send("me", "cat", ticketOf("cat"), user)
			_, ofOwl := send("me", "owl", ticketOf("owl"), user)
			if status != http.StatusForbidden || !strings.Contains(ofCat, `"refused":["cat"]`) || ofOwl != strings.ReplaceAll(ofCat, "cat", "owl") {
				t.Errorf("%s with the ticket %q: %d %s and %s, want the same refusal", op.name, ticketOf("cat"), status, ofCat, ofOwl)
			}
		}
	}
	if len(unseen) > 0 {
		t.Errorf("the documents lack %v", unseen)
	}
}

// A site has stopped a video's likes by giving only tickets that show it. Neither old nor new guests get around that.
func TestFrozenVideoTakesNoLikeFromGuests(t *testing.T) {
	race.SkipShort(t)
	t.Parallel()
	at, _, user := openSite(t, "COUNTER_TICKET_SECRET="+tickets.Secret)
	like := func(kind auth.Kind, video likes.VideoID) (int, string) {
		return decided(t, "POST", at.API+"/guests?ticket="+ticketOfKind(kind, video),
			`{"secret":"`+strings.Repeat("7", 32)+`","like":"`+string(video)+`"}`)
	}
	if status, answer := like(auth.OnlySee, "dog"); status != http.StatusForbidden {
		t.Errorf("a like with a ticket that only shows: %d %s", status, answer)
	}
	var guest struct{ Token, Receipt string }
	_, answer := like(auth.LikeAndSee, "cat")
	json.Unmarshal([]byte(answer), &guest)
	list := at.Page + "/viewers/me/likes?after=" + guest.Receipt
	_, answer = decided(t, "GET", list, "", "Authorization: Bearer "+guest.Token)
	if !strings.Contains(answer, `"cat"`) || strings.Contains(answer, "dog") || strings.Contains(answer, "ticket") {
		t.Errorf("the guest's likes: %s, want cat without a ticket", answer)
	}
	if status, answer := decided(t, "GET", list+"&counts=1", "", "Authorization: Bearer "+guest.Token); status != http.StatusForbidden {
		t.Errorf("the counts of the guest's likes: %d %s", status, answer)
	}
	// A gateway of 0.16.0 gives a guest this ticket.
	if status, answer := decided(t, "PUT", at.API+"/viewers/me/likes/cat?ticket="+ticketOfKind("m", "cat"), "", user); status != http.StatusForbidden {
		t.Errorf("a user's like with a ticket for a move: %d %s", status, answer)
	}
}

func TestRetriedHeartsCountOnce(t *testing.T) {
	race.SkipShort(t)
	t.Parallel()
	at, _ := startInMemory(t, small(t, t.TempDir(), "COUNTER_TICKET_SECRET="+tickets.Secret, "COUNTER_ANONYMOUS=off"))
	send := func(key string, count int) {
		// Each try has a ticket of its own, as after a renewal.
		ticket, _ := tickets.Sign(auth.HeartsAndSee, "live", time.Now().Add(time.Hour+rand.N(time.Hour)))
		body := fmt.Sprintf(`{"likes":[{"video":"live","count":%d,"key":%q,"ticket":%q}]}`, count, key, ticket)
		if status, answer := decided(t, "POST", at.API+"/likes", body, "Content-Type: text/plain"); status != http.StatusOK {
			t.Errorf("%s: %d %s", body, status, answer)
		}
	}
	const visitors = 20
	var tries sync.WaitGroup
	taps := 0
	for visitor := range visitors {
		taps += visitor + 1
		for range 3 {
			tries.Go(func() { send(fmt.Sprint("visitor-", visitor), visitor+1) })
		}
	}
	tries.Wait()
	if got := read(t, at, all("live", uint64(taps))); got.live["live"] != int64(taps) || got.totals["live"] != int64(taps) {
		t.Errorf("got %+v, want %d likes", got, taps)
	}
}

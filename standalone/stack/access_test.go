package stack_test

import (
	"bytes"
	"log/slog"
	"strings"
	"testing"

	"distributed-counter/internal/testing/race"
	"distributed-counter/standalone/stack"
	"distributed-counter/test/fleettest/stacktest"
)

// ask sends a request without credentials, and returns the answer's status and body.
func ask(t *testing.T, method, url string) (int, string) {
	t.Helper()
	resp, body := request(t, method, url, "")
	return resp.StatusCode, body
}

// With COUNTER_ANONYMOUS at single or off, and neither keys nor tokens, the routes of viewers are closed and not
// offered. The remedy opens them, and the pairs are still there.
func TestRestrictingAnonymousLikesClosesViewers(t *testing.T) {
	race.SkipShort(t)
	t.Parallel()
	dir := t.TempDir()
	place, stop := start(t, small(t, dir))
	trial := &visitor{t: t, at: &place}
	trial.send("PUT", place.API+"/viewers/ann/likes/cat", 202, new(any))
	stop()

	const remedy = "COUNTER_TOKEN_ISSUER"
	cases := map[string]int{"COUNTER_ANONYMOUS=single": 200, "COUNTER_ANONYMOUS=off MODE=dev": 401}
	for environ, anonymous := range cases {
		var log bytes.Buffer
		place, stop = stacktest.Start(t, small(t, dir, strings.Fields(environ)...),
			slog.New(slog.NewTextHandler(&log, nil)), stack.Config{})
		for _, r := range [][2]string{
			{"GET", place.Page + "/viewers/ann/likes"}, {"GET", place.Page + "/viewers/ann/likes?ids=cat"},
			{"PUT", place.API + "/viewers/ann/likes/dog"}, {"DELETE", place.API + "/viewers/ann/likes/cat"},
			{"DELETE", place.API + "/viewers/ann"},
		} {
			if status, body := ask(t, r[0], r[1]); status != 401 || !strings.Contains(body, remedy) {
				t.Errorf("%s: %s: %d %s, want 401 with the remedy", environ, r, status, body)
			}
		}
		for path, offer := range map[string]string{
			"/config.json": `"viewers"`, "/docs": "/viewers/{viewer}", "/docs/openapi.json": `"/viewers/`,
		} {
			if status, body := ask(t, "GET", place.Page+path); status != 200 || strings.Contains(body, offer) {
				t.Errorf("%s: %s: status %d, want 200 without %s", environ, path, status, offer)
			}
		}
		if a := insistOn(t, "POST", place.API+"/videos/dog/likes", ""); a.Status != anonymous {
			t.Errorf("%s: an anonymous like: %d %s, want %d", environ, a.Status, a.Body, anonymous)
		}
		stop()
		if n := strings.Count(log.String(), remedy); n != 1 {
			t.Errorf("%s: the log has the remedy %d times, want once:\n%s", environ, n, &log)
		}
	}

	s := small(t, dir, append([]string{"COUNTER_ANONYMOUS=off"}, tokens...)...)
	place, _ = start(t, s)
	ann := signIn(t, s, &place, "ann")
	ann.write("DELETE", "/likes/never") // its receipt covers any write that got through
	ann.likes("cat")
	if _, body := ask(t, "GET", place.Page+"/docs"); !strings.Contains(body, "/viewers/{viewer}") {
		t.Error("with tokens, /docs lacks the routes of viewers")
	}
}

func TestWithTokensOrGuestsNobodyLikesTwice(t *testing.T) {
	race.SkipShort(t)
	t.Parallel()
	for _, environ := range [][]string{tokens, {"COUNTER_GUESTS=on", tokens[2]}} {
		at, stop := startInMemory(t, small(t, t.TempDir(), environ...))
		if status, body := ask(t, "POST", at.API+"/videos/cat/likes"); status != 401 || !strings.Contains(body, "PUT /viewers") {
			t.Errorf("%s: an anonymous like: %d %s, want 401 with the viewers' route", environ, status, body)
		}
		if _, body := ask(t, "GET", at.Page+"/config.json"); !strings.Contains(body, `"anonymous":"off"`) {
			t.Errorf("%s: the page gets %s, want no anonymous likes", environ, body)
		}
		stop()
	}
}

package stack_test

import (
	"strings"
	"testing"
	"time"

	"distributed-counter/internal/testing/race"
)

// The stack is killed right after it has accepted a request, and again in the round.
func TestErasureOutlastsKills(t *testing.T) {
	race.SkipShort(t)
	t.Parallel()
	dir := t.TempDir()
	const ready = "msg=ready api="
	child := startVictim(t, dir)
	_, api, _ := strings.Cut(child.Line(t, ready), ready)
	for _, video := range []string{"cat", "dog"} {
		insistOn(t, "PUT", api+"/viewers/ann/likes/"+video, "")
		for key := range uint64(2) {
			for !likeWithKey(api, video, key) {
				time.Sleep(50 * time.Millisecond)
			}
		}
	}
	if a := insistOn(t, "POST", api+"/erasures", `{"videos":["cat"]}`); a.Status != 202 {
		t.Fatalf("%d %s", a.Status, a.Body)
	}
	child.Kill(t)
	child = startVictim(t, dir)
	child.Line(t, "a round of erasures begins")
	child.Kill(t)

	at, _ := start(t, small(t, dir, "COUNTER_ERASER_INTERVAL=1s"))
	for path, want := range map[string]string{
		"/totals?ids=cat,dog":  `"cat":0,"dog":3`,
		"/viewers/ann/likes":   `"likes":[{"id":"dog"`,
		"/likes/sum?prefix=ca": `"count":0`,
	} {
		for end := time.Now().Add(2 * time.Minute); ; time.Sleep(100 * time.Millisecond) {
			_, got := ask(t, "GET", at.Page+path)
			if strings.Contains(got, want) && !strings.Contains(got, `"id":"cat"`) {
				break
			}
			if time.Now().After(end) {
				t.Fatalf("%s: got %s, want %s", path, got, want)
			}
		}
	}
}

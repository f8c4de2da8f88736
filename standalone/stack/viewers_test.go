package stack_test

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"distributed-counter/internal/race"
	"distributed-counter/standalone/stack"
)

// visitor uses a stack with a viewer's token, as a page does.
type visitor struct {
	t       *testing.T
	at      *stack.Place
	token   string
	receipt string
}

// send sends a request until it gets another status than 503, expects the given one, and decodes the answer.
func (v *visitor) send(method, url string, want int, answer any) {
	v.t.Helper()
	for end := time.Now().Add(time.Minute); ; time.Sleep(50 * time.Millisecond) {
		req, _ := http.NewRequest(method, "http://"+url, nil)
		req.Header.Set("Authorization", "Bearer "+v.token)
		req.Close = true // the next request may go to another stack
		resp, err := http.DefaultClient.Do(req)
		if err != nil {
			v.t.Fatal(err)
		}
		body, _ := io.ReadAll(resp.Body)
		resp.Body.Close()
		if resp.StatusCode == 503 && time.Now().Before(end) {
			continue
		}
		if err := json.Unmarshal(body, answer); err != nil || resp.StatusCode != want {
			v.t.Fatalf("%s %s: %d %s, want %d", method, url, resp.StatusCode, body, want)
		}
		return
	}
}

func (v *visitor) write(method, path string) {
	v.t.Helper()
	var answer struct{ Receipt string }
	v.send(method, v.at.API+"/dev/viewers/me"+path, 202, &answer)
	v.receipt = answer.Receipt
}

// likes expects the videos that the viewer likes after the last write, from a check and from a list in pages.
func (v *visitor) likes(want ...string) {
	v.t.Helper()
	url := v.at.Page + "/viewers/me/likes?after=" + v.receipt
	var check struct{ Liked []string }
	v.send("GET", url+"&ids=a%2Fb,cat,dog,never", 200, &check)
	var listed []string
	for cursor := ""; ; {
		var page struct {
			Likes  []struct{ ID string }
			Cursor string
		}
		v.send("GET", url+"&limit=2&cursor="+cursor, 200, &page)
		for _, l := range page.Likes {
			listed = append(listed, l.ID)
		}
		if cursor = page.Cursor; cursor == "" {
			break
		}
	}
	if fmt.Sprint(check.Liked) != fmt.Sprint(want) || fmt.Sprint(listed) != fmt.Sprint(want) {
		v.t.Fatalf("the check has %q and the list %q, want %q", check.Liked, listed, want)
	}
}

// totals waits until the gateway shows the given fresh totals of cat, dog and never.
func (v *visitor) totals(want string) {
	v.t.Helper()
	for end := time.Now().Add(time.Minute); ; time.Sleep(50 * time.Millisecond) {
		var got struct {
			Videos []struct{ Total int }
			Stale  bool
		}
		v.send("GET", v.at.Page+"/videos/likes?ids=cat,dog,never", 200, &got)
		if fmt.Sprint(got.Videos) == want && !got.Stale {
			return
		}
		if time.Now().After(end) {
			v.t.Fatalf("got %+v, want the fresh totals %s", got, want)
		}
	}
}

func TestOneLikePerViewer(t *testing.T) {
	race.SkipShort(t)
	t.Parallel()
	s := small(t, t.TempDir(), "COUNTER_TOKEN_ISSUER=site", "COUNTER_TOKEN_AUDIENCE=likes",
		"COUNTER_TOKEN_SECRET="+strings.Repeat("s", 32))
	place, stop := start(t, s)
	signIn := func(viewer string) *visitor {
		token, err := s.Auth(nil).Sign(viewer, time.Now().Add(time.Hour))
		if err != nil {
			t.Fatal(err)
		}
		return &visitor{t: t, at: &place, token: token}
	}
	ann, bob := signIn("ann"), signIn("bob")
	ann.write("DELETE", "/likes/never")
	// Newest first is also the order of the ids, which decides between likes of the same millisecond.
	for _, video := range []string{"dog", "cat", "cat", "a%2Fb", "dog"} {
		ann.write("PUT", "/likes/"+video)
	}
	bob.write("PUT", "/likes/cat")
	ann.likes("a/b", "cat", "dog")
	bob.likes("cat")
	bob.send("GET", place.Page+"/viewers/ann/likes", 403, new(any))
	bob.send("DELETE", place.API+"/viewers/ann", 403, new(any))
	ann.totals("[{2} {1} {0}]")
	bob.write("PUT", "/likes/dog") // may not have been applied at the stop
	stop()

	place, _ = start(t, s)
	ann.likes("a/b", "cat", "dog")
	ann.write("PUT", "/likes/cat")
	ann.write("DELETE", "/likes/dog")
	ann.likes("a/b", "cat")
	bob.write("DELETE", "")
	bob.likes()
	ann.totals("[{1} {0} {0}]")
}

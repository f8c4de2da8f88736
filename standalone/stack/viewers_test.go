package stack_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"distributed-counter/internal/settings"
	"distributed-counter/internal/testing/race"
	"distributed-counter/standalone/stack"
)

// visitor uses a stack with a viewer's token, as a page does.
type visitor struct {
	t       *testing.T
	at      *stack.Place
	api     string // host:port/stage, if writes do not go to the stack's own API
	token   string
	receipt string
}

// tokens holds the settings that [signIn] needs.
var tokens = []string{"COUNTER_TOKEN_ISSUER=site", "COUNTER_TOKEN_AUDIENCE=likes", "COUNTER_TOKEN_SECRET=" + strings.Repeat("s", 32)}

func signIn(t *testing.T, s settings.Settings, at *stack.Place, viewer string) *visitor {
	token, err := s.Auth(nil).Sign(viewer, time.Now().Add(time.Hour))
	if err != nil {
		t.Fatal(err)
	}
	return &visitor{t: t, at: at, token: token}
}

// send sends a request until it gets another status than 503, expects the given one, and decodes the answer.
func (v *visitor) send(method, url string, want int, answer any) {
	v.t.Helper()
	for end := time.Now().Add(time.Minute); ; time.Sleep(50 * time.Millisecond) {
		req, _ := http.NewRequest(method, "http://"+url, nil)
		if v.token != "" {
			req.Header.Set("Authorization", "Bearer "+v.token)
		}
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
	v.send(method, cmp.Or(v.api, v.at.API+"/dev")+"/viewers/me"+path, 202, &answer)
	v.receipt = answer.Receipt
}

// likes expects the videos that the viewer likes after the last write, from a check and from a list in pages.
func (v *visitor) likes(want ...string) {
	v.t.Helper()
	var check struct{ Liked []string }
	v.send("GET", v.reads()+"ids=a%2Fb,cat,dog,never", 200, &check)
	if !slices.Equal(check.Liked, want) {
		v.t.Fatalf("the check has %q, want %q", check.Liked, want)
	}
	v.lists(want...)
}

// reads returns the beginning of a URL that reads the viewer's likes after the last write, if there was one.
func (v *visitor) reads() string {
	if v.receipt == "" {
		return v.at.Page + "/viewers/me/likes?"
	}
	return v.at.Page + "/viewers/me/likes?after=" + v.receipt + "&"
}

// lists is like [visitor.likes], but reads only the list.
func (v *visitor) lists(want ...string) {
	v.t.Helper()
	var listed []string
	for cursor := ""; ; {
		var page struct {
			Likes  []struct{ ID string }
			Cursor string
		}
		v.send("GET", v.reads()+"limit=2&cursor="+cursor, 200, &page)
		for _, l := range page.Likes {
			listed = append(listed, l.ID)
		}
		if cursor = page.Cursor; cursor == "" {
			break
		}
	}
	if !slices.Equal(listed, want) {
		v.t.Fatalf("the list has %q, want %q", listed, want)
	}
}

// totals waits until the gateway shows the given fresh totals of the videos in ids.
func (v *visitor) totals(ids, want string) {
	v.t.Helper()
	for end := time.Now().Add(time.Minute); ; time.Sleep(50 * time.Millisecond) {
		var got struct {
			Videos []struct{ Total int }
			Stale  bool
		}
		v.send("GET", v.at.Page+"/videos/likes?ids="+ids, 200, &got)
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
	s := small(t, t.TempDir(), tokens...)
	place, stop := start(t, s)
	longest := strings.Repeat("猫", 85) // 255 bytes
	ann, bob := signIn(t, s, &place, "ann"), signIn(t, s, &place, longest)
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
	ann.totals("cat,dog,never", "[{2} {1} {0}]")
	bob.write("PUT", "/likes/dog") // may not have been applied at the stop
	stop()

	place, _ = start(t, s)
	ann.likes("a/b", "cat", "dog")
	ann.write("PUT", "/likes/cat")
	ann.write("DELETE", "/likes/dog")
	ann.likes("a/b", "cat")
	bob.write("DELETE", "")
	bob.likes()
	ann.totals("cat,dog,never", "[{1} {0} {0}]")
}

// A backend writes, and at once reads a page's state. Counts that claim to include the write do, also while running
// counts wait behind those of other videos, and they come to claim it.
func TestCountsWithAReceipt(t *testing.T) {
	race.SkipShort(t)
	t.Parallel()
	// The end of a short pane would send all running counts, whatever the budget.
	s := small(t, t.TempDir(), append([]string{"COUNTER_LIVE_BUDGET=5", "COUNTER_PANE=1m"}, tokens...)...)
	place, _ := startInMemory(t, s)
	type counts struct {
		Videos  []struct{ Total int }
		Counted bool
	}
	const videos = 120
	viewer := signIn(t, s, &place, "ann")
	for _, round := range []struct {
		method        string
		videos, total int
	}{{"PUT", 1, 1}, {"DELETE", 1, 0}, {"PUT", videos, 1}, {"DELETE", videos / 4, 0}} {
		waiting, lagged := map[int]string{}, 0
		for video := range round.videos {
			viewer.write(round.method, fmt.Sprint("/likes/v", video))
			waiting[video] = viewer.receipt
		}
		for end := time.Now().Add(2 * time.Minute); len(waiting) > 0; time.Sleep(50 * time.Millisecond) {
			if time.Now().After(end) {
				t.Fatalf("these receipts were never counted: %v", waiting)
			}
			for video, receipt := range waiting {
				var page struct {
					Liked  []string
					Counts counts
				}
				var public counts
				query := fmt.Sprintf("/likes?ids=v%d&after=%s", video, receipt)
				viewer.send("GET", place.Page+"/viewers/me"+query+"&counts=1", 200, &page)
				viewer.send("GET", place.Page+"/videos"+query, 200, &public)
				for _, c := range []counts{page.Counts, public} {
					right := c.Videos[0].Total == round.total
					if len(page.Liked) != round.total || c.Counted && !right {
						t.Fatalf("%+v, video %d: got %q and %+v", round, video, page.Liked, c)
					}
					if !right {
						lagged++
					}
				}
				if page.Counts.Counted && public.Counted {
					delete(waiting, video)
				}
			}
		}
		t.Logf("%+v: %d answers lacked the write, and said so", round, lagged)
	}
}

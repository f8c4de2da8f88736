package server_test

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"

	"distributed-counter/internal/testing/sockettest"
	"distributed-counter/likes"
)

// A client may register one list of videos after another, as fast as the gateway's rate limit allows. Even if the
// client needs a few seconds to read the counts of all these videos, the gateway does not drop the client.
func TestQueueHasRoomForSeveralLists(t *testing.T) {
	const lists, videos = 6, 200
	inWorld(t, func(w *world) {
		w.create()
		var ids [lists][]string
		for i := range lists * videos {
			id := fmt.Sprintf("%0128d", i) // an id of the maximum length
			ids[i/videos] = append(ids[i/videos], id)
			w.running(likes.VideoID(id), 1_000_000, 1_000_000_000)
			for window := range likes.Windows {
				w.final(window, likes.VideoID(id), 1_000_000, 1_000_000_000)
			}
		}
		g := w.gateway(nil)
		defer g.stop()
		c, err := sockettest.Connect(context.Background(), g.options())
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close()
		for _, list := range ids {
			if err := c.Emit("register_room", map[string]any{"rooms": list}); err != nil {
				t.Fatal(err)
			}
		}
		synctest.Wait()
		for got := 0; got < lists*videos*(1+len(likes.Windows)); {
			text, err := c.ReadText()
			if err != nil {
				t.Fatalf("%v after %d counts, want all counts", err, got)
			}
			if strings.HasPrefix(text, `42["live_`) {
				got++
			}
		}
	})
}

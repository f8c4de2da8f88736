package engineio_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"distributed-counter/gateway/internal/socketio/engineio"
)

// library is a client, as its polling requests show it.
type library struct {
	name, agent, stamp string
	python             bool
}

var libraries = []library{
	{"Python", "python-requests/2.34.2", "1798975000.123456", true},
	{"Python with asyncio and no timestamps", "Python/3.11 aiohttp/3.12.0", "", true},
	{"Python behind a proxy", "Amazon CloudFront", "1798975000.0", true},
	{"a browser", "Mozilla/5.0", "x1k9q2ab", false},
	{"a browser whose stamp has only digits", "Mozilla/5.0", "12345678", false},
	{"an older client behind a proxy", "Amazon CloudFront", "PmK3x_a.0", false},
}

func (w *world) getAs(l library, sid string) answer {
	w.Helper()
	r, err := http.NewRequestWithContext(w.Context(), "GET", "http://server/?"+polling+"&sid="+sid+"&t="+l.stamp, nil)
	if err != nil {
		w.Fatal(err)
	}
	r.Header.Set("User-Agent", l.agent)
	return w.do(r)
}

func keyed(key, text string) *engineio.Message {
	return engineio.NewMessage(key, engineio.Part{Data: []byte(text)})
}

// Python gets at most 16 packets in a poll, counting pings and attachments. Others get the first counts of 200 videos
// at once.
func TestPacketsOfAPoll(t *testing.T) {
	for _, l := range libraries {
		inWorld(t, engineio.Config{}, func(w *world) {
			sid := w.poll()
			want := []string{"2"}
			for i := range 800 {
				parts := []engineio.Part{{Data: fmt.Append(nil, i)}}
				want = append(want, fmt.Sprint("4", i))
				if i%7 == 0 {
					parts, want = append(parts, engineio.Part{Binary: true, Data: []byte{1}}), append(want, "bAQ==")
				}
				w.session(0).Send(engineio.NewMessage("", parts...))
			}
			time.Sleep(pingInterval)
			synctest.Wait()
			var got []string
			for len(got) < len(want) {
				packets := strings.Split(w.getAs(l, sid).body, "\x1e")
				got = append(got, packets...)
				least, most := len(want), len(want)
				if l.python {
					least, most = 15, 16 // a message is not parted from its attachment
				}
				if len(packets) > most || len(packets) < least && len(got) < len(want) {
					w.Fatalf("%s: got %d packets in a poll, want %d to %d", l.name, len(packets), least, most)
				}
			}
			if !slices.Equal(got, want) {
				w.Errorf("%s: got %q, want %q", l.name, got, want)
			}
		})
	}
}

// A client on a slow link needs longer for its queue than it has for a pong. It stays connected, and gets the newest
// message of each key once, although pings have overtaken them.
func TestPingsOvertakeALongQueue(t *testing.T) {
	inWorld(t, engineio.Config{}, func(w *world) {
		sid := w.poll()
		const keys = 800
		var got, want []string
		for i := range keys {
			w.session(0).Send(keyed(fmt.Sprint(i), "old"))
			want = append(want, fmt.Sprint("4", i))
		}
		for len(got) < keys {
			time.Sleep(pingTimeout / 3)
			for i := len(got); i < keys; i++ {
				w.session(0).Send(keyed(fmt.Sprint(i), fmt.Sprint(i)))
			}
			a := w.getAs(libraries[0], sid)
			if a.status != http.StatusOK {
				w.Fatalf("after %d messages: got %d %s, want 200", len(got), a.status, a.body)
			}
			for packet := range strings.SplitSeq(a.body, "\x1e") {
				if packet == "2" {
					w.post(sid, "3")
				} else {
					got = append(got, packet)
				}
			}
		}
		if !slices.Equal(got, want) {
			w.Errorf("got %q, want %q", got, want)
		}
		w.endedWith()
	})
}

// When the server stops, each library gets the answer after which it reconnects, whether its GET is pending or not.
func TestPollsAtShutdown(t *testing.T) {
	for _, l := range libraries {
		inWorld(t, engineio.Config{}, func(w *world) {
			pending, between := w.poll(), w.poll()
			first := make(chan answer, 1)
			go func() { first <- w.getAs(l, pending) }()
			synctest.Wait()
			if err := w.server.Close(w.Context()); err != nil {
				w.Fatal(err)
			}
			for _, a := range []answer{<-first, w.getAs(l, between)} {
				if l.python && a.status != http.StatusBadRequest {
					w.Errorf("%s: got %d %q, want 400", l.name, a.status, a.body)
				}
				if !l.python && a.body != "1" {
					w.Errorf("%s: got %d %q, want a close packet", l.name, a.status, a.body)
				}
			}
		})
	}
}

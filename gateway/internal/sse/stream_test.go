package sse_test

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"distributed-counter/gateway/internal/clients"
	"distributed-counter/gateway/internal/sse"
)

// opened is a stream on a real connection, since only that takes direct writes.
type opened struct {
	*sse.Stream
	roster   *clients.Roster
	body     io.ReadCloser
	finished chan struct{}
	stop     func() // stops the server, and waits for that
}

// overBoth runs a test over HTTP/1.1, whose connection a stream takes over, and over HTTP/2, where it cannot.
func overBoth(t *testing.T, queue int, test func(*testing.T, *opened)) {
	for _, version := range []int{1, 2} {
		t.Run(fmt.Sprint("HTTP ", version), func(t *testing.T) {
			o := &opened{finished: make(chan struct{})}
			o.roster = clients.NewRoster(clients.Limits{Clients: 1, Pending: 1, Queue: queue, QueueBytes: 1 << 30, QueuedBytes: 1 << 30})
			streams := sse.NewServer(o.roster, time.Hour)
			ctx, cancel := context.WithCancel(t.Context())
			o.stop = func() {
				cancel()
				if err := streams.Run(ctx); err != nil {
					t.Error(err)
				}
			}
			admitted := make(chan *sse.Stream, 1)
			server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				s, _ := streams.Admit("client")
				admitted <- s
				s.Serve(w, r, func() { close(o.finished) })
			}))
			if version == 2 {
				server.EnableHTTP2 = true
				server.StartTLS()
			} else {
				server.Start()
			}
			defer server.Close()
			resp, err := server.Client().Get(server.URL)
			if err != nil || resp.ProtoMajor != version {
				t.Fatal(resp, err)
			}
			defer resp.Body.Close()
			o.Stream, o.body = <-admitted, resp.Body
			test(t, o)
			o.stop()
			if live, _ := o.roster.Clients(); live != 0 || o.roster.Queued.Load() != 0 || o.roster.Streams.Load() != 0 {
				t.Errorf("%d clients and %d bytes are left", live, o.roster.Queued.Load())
			}
		})
	}
}

func (o *opened) endsWith(t *testing.T, reason string) {
	t.Helper()
	<-o.finished
	if closed, _ := o.roster.Counts(); closed[reason] != 1 || len(closed) != 1 {
		t.Errorf("ended with %v, want %q", closed, reason)
	}
}

// More is sent than the kernel takes, so events are written at once, in part, and from the queue.
func TestEventsArriveWholeAndInOrder(t *testing.T) {
	const events = 400
	data := func(i int) string { return fmt.Sprint(i, strings.Repeat("x", 50_001)) }
	overBoth(t, events, func(t *testing.T, o *opened) {
		lines := bufio.NewScanner(o.body)
		next := 0
		for _, upTo := range []int{1, 2, events - 1, events} {
			for i := next; i < upTo; i++ {
				o.Send(sse.NewEvent("", "e", []byte(data(i))))
			}
			for next < upTo && lines.Scan() {
				if got, is := strings.CutPrefix(lines.Text(), "data: "); is {
					if got != data(next) {
						t.Fatalf("event %d has %d bytes, and begins with %.10q", next, len(got), got)
					}
					next++
				}
			}
		}
		o.stop()
		for lines.Scan() {
		}
		if next != events || lines.Err() != nil {
			t.Errorf("%d events, and then %v; want %d and a complete response", next, lines.Err(), events)
		}
		o.endsWith(t, "server shutting down")
	})
}

func TestClientThatDoesNotReadIsDropped(t *testing.T) {
	overBoth(t, 10, func(t *testing.T, o *opened) {
		e := sse.NewEvent("", "e", []byte(strings.Repeat("x", 60_000)))
		for range 2000 {
			o.Send(e)
		}
		o.endsWith(t, "slow client")
	})
}

func TestStreamEndsWithItsClient(t *testing.T) {
	overBoth(t, 10, func(t *testing.T, o *opened) {
		o.body.Close()
		<-o.finished // the reason depends on whether the first write has returned
	})
}

package engineio_test

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"distributed-counter/gateway/internal/socketio/engineio"

	"pgregory.net/rapid"
)

// A new message replaces a queued message with the same key, and takes its place in the queue. The test compares
// the queue with a simple model, a list that is searched linearly.
func TestQueueKeepsTheNewest(t *testing.T) {
	type sent struct {
		Key  string
		Text string
	}
	rapid.Check(t, func(r *rapid.T) {
		keys := rapid.SampledFrom([]string{"", "a", "b", "c", "d"})
		if rapid.Bool().Draw(r, "many keys") {
			keys = rapid.Map(rapid.IntRange(0, 80), func(i int) string { return fmt.Sprint("key ", i) })
		}
		rounds := rapid.SliceOfN(rapid.SliceOfN(keys, 1, 120), 1, 4).Draw(r, "keys sent between two GETs")
		inWorld(t, engineio.Config{PingInterval: time.Hour}, func(w *world) {
			sid := w.poll()
			for i, round := range rounds {
				var model []sent
				for j, key := range round {
					m := sent{key, fmt.Sprintf("%d.%d", i, j)}
					w.session(0).Send(engineio.NewMessage(key, engineio.Part{Data: []byte(m.Text)}))
					at := len(model)
					for k := range model {
						if key != "" && model[k].Key == key {
							at = k
						}
					}
					if model = append(model, m); at < len(model)-1 {
						model[at] = m
						model = model[:len(model)-1]
					}
				}
				want := make([]string, len(model))
				for k, m := range model {
					want[k] = "4" + m.Text
				}
				if got := w.get(sid).body; got != strings.Join(want, "\x1e") {
					r.Fatalf("round %d: got %q, want %q", i, got, want)
				}
			}
		})
	})
}

// A queue that is too long for one response is sent in several responses. Newer messages still
// replace older ones in the part of the queue that has not been sent.
func TestQueueAcrossAnswers(t *testing.T) {
	inWorld(t, engineio.Config{PingInterval: time.Hour}, func(w *world) {
		sid := w.poll()
		filler := strings.Repeat("x", 10_000)
		send := func(i int, value string) {
			key := fmt.Sprint(i)
			w.session(0).Send(engineio.NewMessage(key, engineio.Part{Data: []byte(key + value + filler)}))
		}
		for i := range 40 {
			send(i, "old")
		}
		got := strings.Split(w.get(sid).body, "\x1e")
		if len(got) >= 40 || len(got) == 0 {
			w.Fatalf("the first answer has %d of 40 messages, want some but not all", len(got))
		}
		for i := range 40 { // a message whose key was already sent goes to the end of the queue
			send(i, "new")
		}
		first := len(got)
		for len(got) < 40+first {
			got = append(got, strings.Split(w.get(sid).body, "\x1e")...)
		}
		for i, message := range got {
			want := fmt.Sprintf("4%dnew", i%40)
			if i < first {
				want = fmt.Sprintf("4%dold", i)
			}
			if !strings.HasPrefix(message, want) {
				w.Errorf("message %d: got %.10q…, want %q", i, message, want)
			}
		}
		if got := w.server.Stats().Coalesced; got != uint64(40-first) {
			w.Errorf("%d messages were replaced by newer ones, want %d", got, 40-first)
		}
	})
}

// A client whose queue overflows is dropped with the reason SlowClient.
func TestQueueBounds(t *testing.T) {
	cases := []struct {
		name string
		cfg  engineio.Config
		size int // bytes in each message, including the packet type
		fit  int
	}{
		{"too many messages", engineio.Config{MaxQueue: 10}, 2, 10},
		{"too many bytes", engineio.Config{MaxQueueBytes: 1000}, 100, 10},
	}
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			inWorld(t, c.cfg, func(w *world) {
				w.poll()
				for range c.fit {
					w.session(0).Send(engineio.NewMessage("", engineio.Part{Data: make([]byte, c.size-1)}))
				}
				w.endedWith()
				w.session(0).Send(engineio.NewMessage("", engineio.Part{Data: make([]byte, c.size-1)}))
				w.endedWith(engineio.SlowClient)
			})
		})
	}
}

// The total size of all queues is bounded. Above the bound, clients with long queues are dropped,
// and clients with short queues stay connected.
func TestQueuesTogether(t *testing.T) {
	const (
		clients = 8
		all     = 100_000
		message = 1_000
	)
	cfg := engineio.Config{PingInterval: time.Hour, MaxSessions: clients, MaxQueuedBytes: all, MaxQueueBytes: all}
	inWorld(t, cfg, func(w *world) {
		for range clients {
			w.poll()
		}
		send := func(to, times int) {
			for range times {
				w.session(to).Send(engineio.NewMessage("", engineio.Part{Data: make([]byte, message-1)}))
				synctest.Wait()
				if got := w.server.Stats().Queued; got > 2*all {
					w.Fatalf("%d bytes are queued, want %d at most", got, 2*all)
				}
			}
		}
		send(0, 40)
		send(1, 40)
		send(2, 20)
		w.endedWith() // the bound is reached, not exceeded
		send(3, 1)
		send(4, 10) // an equal share of the bound is 12.5 messages
		w.endedWith()
		send(0, 1)
		w.endedWith(engineio.SlowClient)
		if got := w.server.Stats().Queued; got != 71*message {
			w.Errorf("%d bytes are queued, want %d: the dropped client's queue must not count", got, 71*message)
		}
		send(1, 29) // there is room again
		w.endedWith(engineio.SlowClient)
	})
}

// A WebSocket client that does not read is dropped after WriteTimeout, although its queue
// holds only one message. Other clients get everything.
func TestSlowReader(t *testing.T) {
	cfg := engineio.Config{PingInterval: time.Hour, WriteTimeout: 3 * time.Second}
	inWorld(t, cfg, func(w *world) {
		w.open()
		healthy, _ := w.open()
		received := make(chan string)
		go func() {
			for {
				text, err := healthy.ReadText()
				if err != nil {
					close(received)
					return
				}
				received <- text
			}
		}()
		begin := time.Now()
		for i := range 50 {
			m := engineio.Prepare("key", engineio.Part{Data: fmt.Append(nil, i)})
			w.session(0).Send(m)
			w.session(1).Send(m)
			if got, want := <-received, fmt.Sprint("4", i); got != want {
				w.Errorf("the healthy client got %q, want %q", got, want)
			}
			time.Sleep(100 * time.Millisecond)
			if i == 25 {
				w.endedWith() // WriteTimeout has not passed yet
			}
		}
		w.endedWith(engineio.SlowClient)
		if got := time.Since(begin); got != 5*time.Second {
			w.Errorf("50 messages took %v, want 5 s: the slow client must not delay the healthy client", got)
		}
		if got := w.server.Stats().Closed[string(engineio.SlowClient)]; got != 1 {
			w.Errorf("counted %d slow clients, want 1", got)
		}
		w.server.Close(w.Context())
		<-received
	})
}

// The same message can be sent to sessions on different transports.
func TestPreparedMessage(t *testing.T) {
	inWorld(t, engineio.Config{}, func(w *world) {
		sid := w.poll()
		c, _ := w.open()
		m := engineio.Prepare("", engineio.Part{Data: []byte("text")}, engineio.Part{Binary: true, Data: []byte{1, 2, 3, 4}})
		for range 2 {
			w.session(0).Send(m)
			w.session(1).Send(m)
			synctest.Wait()
			if got := w.get(sid).body; got != "4text\x1ebAQIDBA==" {
				w.Errorf("over polling: got %q, want both parts", got)
			}
			if got := w.read(c) + "+" + w.read(c); got != "4text+\x01\x02\x03\x04" {
				w.Errorf("over WebSocket: got %q, want both parts", got)
			}
		}
	})
}

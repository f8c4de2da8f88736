package server_test

import (
	"context"
	"maps"
	"path"
	"slices"
	"strings"
	"testing"
	"time"

	"distributed-counter/gateway/server"
	"distributed-counter/internal/http/reference"
	"distributed-counter/internal/http/reference/conform"
	"distributed-counter/internal/testing/sockettest"
)

// Every event that a client receives has the form that /docs/events.json describes, and every described event
// is sent.
func TestEventsMatchTheReference(t *testing.T) {
	document, err := conform.New(reference.Events())
	if err != nil {
		t.Fatal(err)
	}
	messages := func(channel string) map[string]any {
		all := maps.Clone(reference.Events()["channels"].(map[string]any)[channel].(map[string]any)["messages"].(map[string]any))
		for name := range clientEvents() {
			delete(all, name)
		}
		delete(all, "consumed") // see TestClientEventsMatchTheReference
		return all
	}
	inWorld(t, func(w *world) {
		w.create()
		g := w.gateway(func(c *server.Config) { c.Pane = pane })
		defer g.stop()
		v, s := g.connect(), g.stream("cat&heartbeat=1")
		now, both := g.follow("/videos/trending/stream"), g.follow("/videos/trending/stream?of=both&heartbeat=1")
		defer v.leave()
		v.register("cat")
		if err := v.Emit("register_room", "cat"); err != nil {
			t.Fatal(err)
		}
		guarded := w.gateway(func(c *server.Config) { c.Auth.Tickets = tickets })
		defer guarded.stop()
		brief := ticketFor("owl", 2*time.Second)
		expiring, expiringStream := guarded.connect(), guarded.stream("owl&ticket="+brief)
		defer expiring.leave()
		expiring.register("owl")
		expiring.Emit("register_room", map[string][]string{"rooms": {"owl"}, "tickets": {brief}})
		w.running("cat", 5, 45)
		for i := range 3 {
			w.final(i, "cat", 12, 40)
		}
		events := append(v.got(), expiring.got()...)
		w.cut(true)
		w.cluster.Close()
		time.Sleep(10 * time.Second)
		socket, counts, trending := messages("socketio"), messages("stream"), messages("trending")
		check := func(wanted map[string]any, name, payload string) {
			t.Helper()
			if err := document.Check(payload, "components", "messages", name, "payload"); err != nil {
				t.Errorf("event %s %s: %v", name, payload, err)
			}
			delete(wanted, name)
		}
		for _, e := range append(events, v.got()...) {
			check(socket, e.Name, string(e.Args[0]))
		}
		for list, name := range map[string]string{`{"rooms":["dog"]}`: "registered", `{}`: "error_message"} {
			check(socket, name, acknowledgement(w, g.options(), `["register_room",`+list+`]`))
		}
		for _, state := range v.takeStates() {
			check(socket, "feed_state", state)
		}
		for _, of := range []struct {
			s      *stream
			wanted map[string]any
		}{{s, counts}, {expiringStream, counts}, {now, trending}, {both, trending}} {
			of.s.close()
			<-of.s.done
			for _, block := range of.s.blocks {
				if event, payload, is := strings.Cut(block, "\ndata: "); is {
					check(of.wanted, strings.TrimPrefix(event, "event: "), payload)
				}
			}
		}
		for channel, missing := range map[string]map[string]any{"Socket.IO": socket, "stream": counts, "trending": trending} {
			if len(missing) > 0 {
				t.Errorf("%s: described events were never sent: %v", channel, slices.Sorted(maps.Keys(missing)))
			}
		}
	})
}

// The gateway handles exactly the client events that /docs/events.json describes, and acknowledges each
// in the described form.
func TestClientEventsMatchTheReference(t *testing.T) {
	document, err := conform.New(reference.Events())
	if err != nil {
		t.Fatal(err)
	}
	var handled []string
	for _, names := range inSource(t, "rooms.go", `(?m)^\tcase "(.+)":$`) {
		handled = append(handled, strings.Split(names, `", "`)...)
	}
	slices.Sort(handled)
	if described := slices.Sorted(maps.Keys(clientEvents())); !slices.Equal(handled, described) {
		t.Fatalf("the gateway handles %v, the reference describes %v", handled, described)
	}
	inWorld(t, func(w *world) {
		w.create()
		g := w.gateway(nil)
		defer g.stop()
		for name, reply := range clientEvents() {
			payload := acknowledgement(w, g.options(), `["`+name+`",{"rooms":["cat"]}]`)
			if err := document.Check(payload, "components", "messages", reply, "payload"); err != nil {
				t.Errorf("acknowledgement %s of %s: %v", payload, name, err)
			}
		}
	})
}

// clientEvents returns the client events in the reference, each with the name of its first reply.
func clientEvents() map[string]string {
	type object = map[string]any
	name := func(ref any) string { return path.Base(ref.(object)["$ref"].(string)) }
	replies := make(map[string]string)
	for _, operation := range reference.Events()["operations"].(object) {
		if o := operation.(object); o["action"] == "receive" && name(o["channel"]) == "socketio" {
			for _, message := range o["messages"].([]any) {
				replies[name(message)] = name(o["reply"].(object)["messages"].([]any)[0])
			}
		}
	}
	return replies
}

// acknowledgement sends an event as a new client, and returns the payload of its acknowledgement.
func acknowledgement(w *world, o sockettest.Options, event string) string {
	w.Helper()
	c, err := sockettest.Connect(context.Background(), o)
	if err != nil {
		w.Fatal(err)
	}
	defer c.Close()
	err = c.SendText("421" + event)
	for text := ""; err == nil; text, err = c.ReadText() {
		if payload, is := strings.CutPrefix(text, "431["); is {
			return strings.TrimSuffix(payload, "]")
		}
	}
	w.Fatalf("acknowledgement of %s: %v", event, err)
	return ""
}

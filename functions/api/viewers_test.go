package api_test

import (
	"encoding/json"
	"fmt"
	"log/slog"
	"net/url"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/functions/api"
	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/http/auth"
	"distributed-counter/internal/settings"
	"distributed-counter/internal/trace"
	"distributed-counter/internal/trace/tracetest"
)

var viewersOn = pairs.Config{On: true, Intents: pairs.DefaultIntents}

func storedIntents(c *kfake.Cluster) (n int64) {
	for _, p := range c.PartitionInfos(viewersOn.Intents) {
		n += p.HighWatermark
	}
	return n
}

// Each write becomes one record in the viewer's partition, and the receipt names that record.
func TestIntents(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, func(c *api.Config) { c.Viewers = viewersOn })
		kafka := w.start(topic, viewersOn.Intents)
		if w.like("cat"); w.made.Load() != 1 {
			t.Errorf("%d Kafka clients before the first intent, want 1", w.made.Load())
		}
		want := map[string]string{}
		for _, id := range []string{"ann", "a/b", "a/likes/b", "100%", "a+b c", "猫", "viewers", "dev", strings.Repeat("x", 255)} {
			viewer := "/viewers/" + url.PathEscape(id)
			video := id[:min(len(id), 128)]
			like := viewer + "/likes/" + url.PathEscape(video)
			for _, write := range [][3]string{
				{"PUT", like, "+" + video}, {"DELETE", "/dev" + like, "-" + video}, {"DELETE", viewer, "x"},
			} {
				got := serve(w.api, request(write[0], write[1], ""))
				var answer struct{ Receipt string }
				json.Unmarshal(got.Body.Bytes(), &answer)
				if got.Code != 202 || got.Header().Get("Cache-Control") != "private, no-store" {
					t.Fatalf("%v: %d %v %s, want a private 202", write, got.Code, got.Header(), got.Body)
				}
				want[answer.Receipt] = fmt.Sprintf("%d %s %s", pairs.Owner(id, 3), id, write[2])
			}
		}
		if storedIntents(kafka) != int64(len(want)) || stored(kafka) != 1 {
			t.Fatalf("%d intents and %d likes, want %d and 1", storedIntents(kafka), stored(kafka), len(want))
		}
		reader, _ := kgo.NewClient(kgo.SeedBrokers("localhost:9092"), kgo.Dialer(w.dial), kgo.ConsumeTopics(viewersOn.Intents))
		defer reader.Close()
		for n := 0; n < len(want); {
			for _, r := range reader.PollFetches(t.Context()).Records() {
				receipt := pairs.Receipt{Partition: r.Partition, Offset: r.Offset, Topic: intentsID(kafka)}.String()
				if got := fmt.Sprintf("%d %s %s", r.Partition, r.Key, r.Value); got != want[receipt] {
					t.Errorf("the record of receipt %s is %q, want %q", receipt, got, want[receipt])
				}
				n++
			}
		}
	})
}

func TestWhoMayActForAViewer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cfg, server, ann := credentials(t)
		w := newWorld(t, func(c *api.Config) {
			c.Viewers, c.Auth, c.Rate = viewersOn, cfg, 2
			c.Auth.Anonymous = auth.Off
			c.ListedOnly, c.Videos = true, listOf(t, []api.Video{{ID: "cat", Title: "Cat"}})
		})
		kafka := w.start(viewersOn.Intents)
		var accepted int64
		for _, tc := range []struct {
			method, path, caller, origin string
			code                         int
			text                         string
		}{
			{"PUT", "me/likes/cat", ann, "", 202, "receipt"},
			{"PUT", "ann/likes/cat", ann, "", 202, "receipt"},
			{"PUT", "bob/likes/cat", server, "", 202, "receipt"},
			{"DELETE", "me", ann, "", 202, "receipt"},
			{"DELETE", "me/likes/dog", ann, "", 202, "receipt"},
			{"PUT", "me/likes/dog", ann, "", 404, "not in the list"},
			{"PUT", "bob/likes/cat", ann, "", 403, "own viewer"},
			{"DELETE", "bob", ann, "", 403, "own viewer"},
			{"PUT", "me/likes/cat", ann, "https://foreign.example", 403, "COUNTER_API_ORIGINS"},
			{"DELETE", "ann", "", "", 401, "token"},
			{"DELETE", "ann", ann + "x", "", 401, "token"},
			{"DELETE", "me", server, "", 400, "name the viewer"},
			{"DELETE", "", server, "", 400, "1 to 255 bytes"},
			{"DELETE", strings.Repeat("x", 256), server, "", 400, "not 256"},
			{"DELETE", "a%09b", server, "", 400, "control"},
			// A video id that is lost on the way must not turn an unlike into an erasure.
			{"DELETE", "ann/likes/", server, "", 400, "empty video id"},
			{"DELETE", "ann/likes/..", server, "", 400, "another id"},
			{"DELETE", "ann/likes", server, "", 404, "gateway"},
			{"DELETE", "ann/", server, "", 404, "/viewers/{viewer}/likes/{video}"},
			{"PUT", "ann/likes/a/b", server, "", 404, "%2F"},
			{"PUT", "ann", server, "", 405, "DELETE"},
			{"POST", "ann/likes/cat", server, "", 405, "PUT, DELETE"},
		} {
			got := serve(w.api, request(tc.method, "/viewers/"+tc.path, "", "Authorization", tc.caller, "Origin", tc.origin))
			if got.Code != tc.code || !strings.Contains(got.Body.String(), tc.text) {
				t.Errorf("%s %s: %d %s, want %d with %q", tc.method, tc.path, got.Code, got.Body, tc.code, tc.text)
			}
			if tc.code == 202 {
				accepted++
			}
		}
		if storedIntents(kafka) != accepted {
			t.Errorf("%d intents are stored, want %d", storedIntents(kafka), accepted)
		}
		reader, _ := kgo.NewClient(kgo.SeedBrokers("localhost:9092"), kgo.Dialer(w.dial), kgo.ConsumeTopics(viewersOn.Intents))
		defer reader.Close()
		for n := int64(0); n < accepted; {
			for _, r := range reader.PollFetches(t.Context()).Records() {
				// Only the server has liked for bob.
				if byServer := len(r.Headers) == 1 && r.Headers[0].Key == pairs.ServerHeader; byServer != (string(r.Key) == "bob") {
					t.Errorf("the intent %s of %s has the headers %v", r.Value, r.Key, r.Headers)
				}
				n++
			}
		}
		code := 0
		for range 21 { // one more than a burst
			code = serve(w.api, request("PUT", "/viewers/me/likes/cat", "", "Authorization", ann)).Code
		}
		if code != 429 {
			t.Errorf("beyond the rate: %d, want 429", code)
		}
	})
}

// A page can read that viewers are off, since its preflight passes.
// Without keys and tokens, naming a viewer does not get around COUNTER_ANONYMOUS=off.
func TestUncheckedViewersAreAnonymous(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, func(c *api.Config) { c.Viewers, c.Auth.Anonymous = viewersOn, auth.Off })
		kafka := w.start(topic, viewersOn.Intents)
		if got := serve(w.api, request("PUT", "/viewers/ann/likes/cat", "")); got.Code != 401 || storedIntents(kafka) != 0 {
			t.Errorf("got %d %s and %d intents, want 401 and none", got.Code, got.Body, storedIntents(kafka))
		}
	})
}

func TestViewersOff(t *testing.T) {
	a := newAPI(t, api.Config{Origins: []string{"*"}, Brokers: []string{"127.0.0.1:0"}})
	const path = "/viewers/me/likes/cat"
	h := serve(a, request("OPTIONS", path, "", "Origin", "https://page.example", "Access-Control-Request-Method", "PUT")).Header()
	if h.Get("Access-Control-Allow-Methods") != "PUT, DELETE, OPTIONS" || !strings.Contains(h.Get("Access-Control-Allow-Headers"), "authorization") {
		t.Errorf("preflight: %v, want PUT and DELETE with Authorization", h)
	}
	if got := serve(a, request("PUT", path, "")); got.Code != 404 || !strings.Contains(got.Body.String(), "COUNTER_VIEWERS") {
		t.Errorf("%d %s, want 404 with the setting", got.Code, got.Body)
	}
}

func TestMissingTopicOfIntents(t *testing.T) {
	t.Run("server", func(t *testing.T) { missTopicOfIntents(t, false) })
	t.Run("Lambda", func(t *testing.T) { missTopicOfIntents(t, true) })
}

func missTopicOfIntents(t *testing.T, lambda bool) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, func(c *api.Config) { c.Viewers, c.InFlight, c.Lambda = viewersOn, 1, lambda })
		kafka := w.start(topic)
		put := func(detail string) {
			start := time.Now()
			got := serve(w.api, request("PUT", "/viewers/secret-ann/likes/cat", ""))
			unavailable(t, got, time.Since(start), detail)
		}
		for range 6 { // opens the intents' circuit breaker
			done := make(chan struct{})
			go func() { defer close(done); put("COUNTER_VIEWERS=on") }()
			synctest.Wait()
			if got, _ := w.like("cat"); got.Code != 200 {
				t.Errorf("an anonymous like: %d %s, want 200", got.Code, got.Body)
			}
			<-done
		}
		w.api.AwaitLogin(t.Context(), func(refused error) {
			if refused != nil {
				t.Fatalf("not ready: %v", refused)
			}
		})
		if log := w.log.String(); !strings.Contains(log, viewersOn.Intents) || strings.Contains(log, "secret-ann") {
			t.Errorf("the log is %s, want the topic, but not the viewer", log)
		}
		if err := kafka.CreateTopic(viewersOn.Intents, 3, nil); err != nil {
			t.Fatal(err)
		}
		time.Sleep(2 * time.Second)
		if got := serve(w.api, request("DELETE", "/viewers/ann", "")); got.Code != 202 {
			t.Errorf("with the topic: %d %s, want 202", got.Code, got.Body)
		}
		w.mute.Store(true)
		put("did not confirm")
		w.api.Close()
		put("shutting down")
	})
}

func TestViewersStayOutOfTracesAndMetrics(t *testing.T) {
	kafka, collector, registry := broker(t, kfake.SeedTopics(3, viewersOn.Intents)), tracetest.New(t), prometheus.NewRegistry()
	tracer := trace.New(trace.Config{URL: collector.URL + "/v1/traces", Service: "functions", Sampler: trace.Sampler{Share: 1}, Log: slog.New(slog.DiscardHandler)})
	a := newAPI(t, api.Config{Deadline: patient, Brokers: kafka.ListenAddrs(), Tracer: tracer, Registerer: registry, Viewers: viewersOn})
	serve(a, request("PUT", "/viewers/secret-ann/likes/cat", ""))
	tracer.Close()
	metrics, _ := registry.Gather()
	if got := fmt.Sprint(collector.Spans(), metrics); strings.Contains(got, "secret-ann") ||
		!strings.Contains(got, "PUT /viewers/{viewer}/likes/{video}") || !strings.Contains(got, "viewer_like") {
		t.Errorf("got %s, want the route, but not the viewer", got)
	}
}

func TestUnprotectedViewersAreRefused(t *testing.T) {
	_, entry, _ := auth.NewServerKey("shop")
	for environ, refused := range map[string]bool{"": false, "MODE=dev": false, "COUNTER_VIEWERS=on": true,
		"COUNTER_VIEWERS=on COUNTER_API_KEYS=" + entry: false} {
		s, _, err := settings.Load(strings.Fields(environ))
		if err != nil {
			t.Fatal(err)
		}
		if cfg, err := api.ConfigFrom(s, nil); (err != nil) != refused || err == nil && cfg.Viewers.On != (environ != "") {
			t.Errorf("%q: %+v, error %v; want refused: %t", environ, cfg.Viewers, err, refused)
		}
	}
}

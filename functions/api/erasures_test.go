package api_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/functions/api"
	"distributed-counter/internal/format/erasures"
	"distributed-counter/internal/http/auth"
	"distributed-counter/likes"
)

var erasuresTopic = likes.DefaultTopics().Erasures

// erased returns the videos of all requests in Kafka, sorted.
func (w *world) erased() (videos []string) {
	w.t.Helper()
	cl, err := kgo.NewClient(kgo.SeedBrokers("localhost:9092"), kgo.Dialer(w.dial), kgo.ConsumeTopics(erasuresTopic))
	if err != nil {
		w.t.Fatal(err)
	}
	defer cl.Close()
	time.Sleep(time.Second)
	for rec := range cl.PollFetches(nil).RecordsAll() { //nolint:staticcheck // nil does not wait
		r, err := erasures.Parse(rec.Key, rec.Value)
		if err != nil {
			w.t.Fatal(err)
		}
		videos = append(videos, r.Videos...)
	}
	return slices.Sorted(slices.Values(videos))
}

func TestErasures(t *testing.T) {
	for _, lambda := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			cfg, server, viewer := credentials(t)
			cfg.Anonymous = auth.Open
			w := newWorld(t, func(c *api.Config) { c.Auth, c.ListedOnly, c.Lambda = cfg, true, lambda })
			kafka := w.start(topic)
			send := func(status int, text, path, body, caller string) {
				t.Helper()
				answer := serve(w.api, request("POST", path, body, "Authorization", caller))
				if answer.Code != status || !strings.Contains(answer.Body.String(), text) {
					t.Errorf("%s %.60s: %d %s, want %d with %q", path, body, answer.Code, answer.Body, status, text)
				}
			}
			const dog = `{"videos":["dog"]}`
			for range 5 {
				send(503, "counter eraser", "/erasures", dog, server)
			}
			if lines := strings.Join(w.lines(), ", "); !strings.Contains(lines, "erasures are refused") ||
				strings.Contains(lines, "like") || strings.Contains(lines, "Kafka keeps") {
				t.Errorf("the log must blame only erasures: %s", lines)
			}
			send(404, "POST /erasures", "/erasure", dog, server)
			send(200, "", "/videos/93f98662-8907-4f43-bb4c-280501481046/likes", "", "")
			if err := kafka.CreateTopic(erasuresTopic, 1, nil); err != nil {
				t.Fatal(err)
			}
			time.Sleep(2 * time.Second)
			send(401, "server key", "/erasures", dog, "")
			send(403, "server key", "/erasures", dog, viewer)
			for _, query := range []string{"?dry_run=1", "?dry_run", "?videos=cat", "?v=cat"} {
				send(400, "takes none", "/erasures"+query, dog, server)
			}
			for _, body := range []string{
				``, `{}`, `null`, `["dog"]`, `videos=dog`, `{"videos":[]}`, `{"videos":null}`, `{"videos":"dog"}`,
				`{"video":"dog"}`, `{"Videos":["dog"]}`, `{"videos":["dog"],"viewer":"ann"}`, `{"videos":["dog"],"videos":["owl"]}`,
				`{"videos":["dog",""]}`, `{"videos":["dog",null]}`, `{"videos":["dog",1.5]}`, `{"videos":["dog","a\nb"]}`,
				`{"videos":[{"id":"dog"}]}`, dog + dog, "{\"videos\":[\"dog\xff\"]}",
			} {
				send(400, "nothing is erased", "/erasures", body, server)
			}
			longest := func(n int) string {
				return `{"videos":[` + strings.Repeat(fmt.Sprintf("%q,", strings.Repeat("<", likes.MaxVideoID)), n-1) + `"cat"]}`
			}
			send(413, "send several", "/erasures", longest(1001), server)
			send(202, `{"accepted":3}`, "/dev/erasures", "\ufeff"+`{"videos":["a/ü",42,"."]}`, server)
			if got, want := w.erased(), []string{".", "42", "a/ü"}; !slices.Equal(got, want) {
				t.Errorf("Kafka has %q, want %q", got, want)
			}
			send(202, `{"accepted":1000}`, "/erasures", longest(1000), server)
		})
	}
}

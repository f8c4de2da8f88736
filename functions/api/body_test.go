package api_test

import (
	"strings"
	"testing"
	"testing/synctest"

	"distributed-counter/functions/api"
)

func TestAWriteTakesOnlyWhatItLists(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, func(c *api.Config) { c.Viewers = viewersOn })
		kafka := w.start(topic, viewersOn.Intents)
		accepted := 0
		try := func(write, query, body string, want bool, headers ...string) {
			t.Helper()
			method, path, _ := strings.Cut(write, " ")
			got := serve(w.api, request(method, path+"?"+query, body, headers...))
			if want {
				accepted++
			}
			if (got.Code/100 == 2) != want || !want && got.Code != 400 {
				t.Errorf("%s?%s %q %q: %d %s, want accepted: %v", write, query, body, headers, got.Code, got.Body, want)
			}
			if !want && headers == nil && !strings.Contains(got.Body.String(), "this route takes") {
				t.Errorf("%s?%s %q: %s, want what the route takes", write, query, body, got.Body)
			}
		}
		const like, erasure = "POST /videos/cat/likes", "DELETE /viewers/ann"
		for _, write := range []string{
			like, "DELETE /videos/cat/likes", "PUT /viewers/ann/likes/cat", "DELETE /viewers/ann/likes/cat", erasure,
		} {
			for _, query := range []string{"source=ios&UTM_medium=mail", "key=of-a-proxy", "_=1&1767225600&", "format=json"} {
				try(write, query, "", true)
			}
			for _, query := range []string{
				"count=5", "action=remove", "unlike", "dry_run=", "_method=DELETE", "idempotency_key=k", "v=dog", "video=dog",
				"viewer=bob", "before=2020", "%=1",
			} {
				try(write, query, "", false)
			}
			try(write, "viewer=ann", "", strings.Contains(write, "ann"))
			try(write, "video_id=c%61t", "", write != erasure)
			for _, body := range []string{"{}", "null\n", `""`} {
				try(write, "", body, true)
			}
			for _, body := range []string{`{"count":1}`, "\ufeff{ \"count\": 1.0 }\r\n", "count=1", `{"page":{"count":5}}`} {
				try(write, "", body, write != erasure)
			}
			for _, body := range []string{
				`{"isLiked":false}`, `{"vote":-1}`, `{"action":"remove"}`, `{"claps":5}`, `{"count":5}`, `{"count":10}`,
				`{"count":1,"count":5}`, `{"key":"k"}`, `[{"count":1}]`, "count=5", "false", "{count:5}",
			} {
				try(write, "", body, false)
			}
			try(write, "", "", false, "X-HTTP-Method-Override", "PATCH")
		}
		try(like, "", "", true, "Viewer", "of-a-proxy", "X-HTTP-Method-Override", "post")
		try(like, "", "", false, "X-Idempotency-Key", "k")
		try(like, "", "", false, "Idempotency_Key", "k")
		try(like, "", "", true, "X-Idempotency-Key", "k", "Idempotency-Key", `"k"`)
		try("POST /likes", "", `{"likes":[{"video":"cat"}]}`, false, "X-Idempotency-Key", "k")
		if got := stored(kafka) + int(storedIntents(kafka)); got != accepted {
			t.Errorf("%d records, want %d", got, accepted)
		}
	})
}

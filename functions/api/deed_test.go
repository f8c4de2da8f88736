package api_test

import (
	"strings"
	"testing"
	"testing/synctest"

	"distributed-counter/functions/api"
)

// Each case is sent as a parameter, and in each kind of body.
func TestWriteObeysOrRefuses(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, func(c *api.Config) { c.Viewers = viewersOn })
		kafka := w.start(topic, viewersOn.Intents)
		writes := [...][2]string{{"POST", "/videos/cat/likes"}, {"DELETE", "/videos/cat/likes"},
			{"PUT", "/viewers/ann/likes/cat"}, {"DELETE", "/viewers/ann/likes/cat"}}
		accepted := 0
		try := func(method, target, body string, want bool, headers ...string) {
			t.Helper()
			got := serve(w.api, request(method, target, body, headers...))
			if want {
				accepted++
			}
			if (got.Code/100 == 2) != want || !want && got.Code != 400 {
				t.Errorf("%s %s %q %q: %d %s, want accepted: %v", method, target, body, headers, got.Code, got.Body, want)
			}
		}
		for _, c := range []struct {
			name, json string
			accepted   string // by which of the writes
		}{
			{"source", `"ios"`, "yyyy"}, {"user_id", "42", "yyyy"}, {"muted", "false", "yyyy"}, {"method", `"tap"`, "yyyy"},
			{"count", "1", "yyyy"}, {"count", "1.0", "yyyy"}, {"count", "5", "----"}, {"Count", `"5"`, "----"},
			{"count", "0", "----"}, {"count", "-1", "-y-y"}, {"delta", "-1", "-y-y"}, {"amount", "3", "----"},
			{"liked", "true", "y-y-"}, {"liked", "false", "-y-y"}, {"like", "0", "-y-y"},
			{"liked", `"yes"`, "y-y-"}, {"like", `"on"`, "y-y-"}, {"like", `"Like"`, "yyyy"}, {"like", "5", "----"},
			{"increment", "true", "y-y-"}, {"title", `"Dislike"`, "yyyy"},
			{"unlike", "true", "-y-y"}, {"disliked", "1", "-y-y"}, {"disliked", "false", "yyyy"},
			{"action", `"like"`, "yyyy"}, {"action", `"unlike"`, "-y-y"}, {"_method", `"DELETE"`, "-y-y"},
			{"idempotency_key", `"k"`, "--yy"}, {"idempotencyKey", `"k"`, "--yy"},
			{"video", `"cat"`, "yyyy"}, {"videoId", `"dog"`, "----"}, {"video", `"unlike"`, "----"},
			{"viewer", `"ann"`, "--yy"}, {"viewer", `"bob"`, "----"},
		} {
			member, plain := `{"`+c.name+`":`+c.json+`}`, strings.Trim(c.json, `"`)
			for i, write := range writes {
				want := c.accepted[i] == 'y'
				try(write[0], write[1]+"?"+c.name+"="+plain, "", want)
				for _, body := range []string{member, "\ufeff" + member, "[" + member + "]", `{"like":` + member + `}`,
					"a=b&" + c.name + "=" + plain, "{" + c.name + ":" + plain + "}",
					"--x\r\nContent-Disposition: form-data; name=\"" + c.name + "\"\r\n\r\n" + plain + "\r\n--x--\r\n"} {
					try(write[0], write[1], body, want)
				}
				try(write[0], write[1], `{"page":`+member+`,"note":"count: 5"}`, true)
			}
		}
		const like = "/videos/cat/likes"
		for body, want := range map[string]bool{"{}": true, "null": true, "1": true, "hello": true, "-1": false, "false": false, `{"key":"k"}`: false} {
			try("POST", like, body, want)
		}
		try("POST", like+"?key=of-a-proxy", "", true, "Viewer", "of-a-proxy", "X-Retry-Count", "3")
		try("POST", like, "", false, "X-Idempotency-Key", "k")
		try("POST", like, "", false, "Idempotency_Key", "k")
		try("POST", like, "", false, "X-HTTP-Method-Override", "DELETE")
		try("POST", like, `{"key":"k"}`, true, "X-Idempotency-Key", "k", "Idempotency-Key", `"k"`)
		try("POST", "/videos/a%2Fb/likes", "video=a%2Fb", true)
		try("POST", "/likes", `{"likes":[{"video":"cat"}]}`, false, "X-Idempotency-Key", "k")
		try("POST", "/videos/it's,a/likes", "video=it's,a", true)
		try("DELETE", "/viewers/ann", "{}", true)
		try("DELETE", "/viewers/ann?v=cat", "", false)
		try("DELETE", "/viewers/ann?before=2020", "", false)
		try("DELETE", "/viewers/ann", `{"post":7}`, false)
		if got := stored(kafka) + int(storedIntents(kafka)); got != accepted {
			t.Errorf("%d records, want %d", got, accepted)
		}
	})
}

package api_test

import (
	"context"
	"fmt"
	"io"
	"maps"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"distributed-counter/functions/api"
	"distributed-counter/internal/http/auth"
	"distributed-counter/internal/http/reference"
	"distributed-counter/internal/http/reference/conform"
)

// The OpenAPI reference describes the status and the form of every answer that the API gives. In turn,
// the API gives every answer that the reference describes.
func TestReference(t *testing.T) {
	document, err := conform.New(reference.API())
	if err != nil {
		t.Fatal(err)
	}
	wanted := described(t)
	const like, batch, list = "/videos/{id}/likes", "/likes", "/videos/metadata"
	synctest.Test(t, func(t *testing.T) {
		cfg, server, _ := credentials(t)
		w := newWorld(t, func(c *api.Config) { c.InFlight, c.Auth, c.Viewers = 2, cfg, viewersOn })
		ids := strings.NewReplacer("{id}", "cat", "{video}", "cat", "{viewer}", "ann")
		intents := [][2]string{{"PUT", "/viewers/{viewer}/likes/{video}"}, {"DELETE", "/viewers/{viewer}/likes/{video}"},
			{"DELETE", "/viewers/{viewer}"}}
		check := func(method, path, body string, headers ...string) {
			t.Helper()
			answer := serve(w.api, request(method, ids.Replace(path), body, headers...))
			path, _, _ = strings.Cut(path, "?")
			method = strings.ToLower(method)
			operation := reference.API()["paths"].(map[string]any)[path].(map[string]any)[method].(map[string]any)
			if operation["requestBody"] != nil && body != "" && answer.Code == 200 {
				if err := document.Check(body, "paths", path, method, "requestBody", "content", "application/json", "schema"); err != nil {
					t.Errorf("%s %s accepted a body that is not described: %v", method, path, err)
				}
			}
			if err := answered(document, []string{"paths", path, method}, operation, answer); err != nil {
				t.Errorf("%s %s: %v", method, path, err)
			}
			delete(wanted, fmt.Sprint(method, " ", path, " ", answer.Code))
		}
		everything := func() {
			for _, method := range []string{"POST", "DELETE"} {
				check(method, like, "")
				check(method, like, "", "Idempotency-Key", `"k1"`)
				check(method, like, "", "Idempotency-Key", `"`)
				check(method, like, strings.Repeat(" ", 64<<10+1))
			}
			check("POST", batch, `{"likes":[{"video":"a","key":"k","count":3},{"video":"b"}]}`)
			check("POST", batch, `{"likes":[{"video":"a","count":0},{"video":""}]}`)
			check("POST", batch, strings.Repeat(" ", 256<<10+1))
			for _, write := range [][2]string{{"POST", like}, {"DELETE", like}, {"POST", batch}} {
				check(write[0], write[1], "", "Authorization", "Bearer wrong")
				check(write[0], write[1], "", "Origin", "https://foreign.example")
			}
			for _, write := range intents {
				check(write[0], write[1], "", "Authorization", server)
				check(write[0], write[1], strings.Repeat(" ", 64<<10+1), "Authorization", server)
				check(write[0], write[1], "")
				check(write[0], write[1], "", "Origin", "https://foreign.example")
			}
			for _, body := range []string{`{"videos":["cat",7]}`, "{}", strings.Repeat(" ", 1<<20+1)} {
				check("POST", "/erasures", body, "Authorization", server)
			}
			check("POST", "/erasures", "")
			check("POST", "/erasures", "", "Origin", "https://foreign.example")
			check("GET", list, "")
			check("GET", list+"?limit=0", "")
			check("GET", list, "", "If-None-Match", serve(w.api, request("GET", list, "")).Header().Get("Etag"))
		}
		everything() // without Kafka
		kafka := w.start(topic, viewersOn.Intents, erasuresTopic)
		time.Sleep(time.Second) // wait until the API sends likes to Kafka again
		everything()
		w.hang(kafka, time.Second)
		var waiting sync.WaitGroup
		for range 2 {
			waiting.Go(func() { w.like("a") })
			waiting.Go(func() { serve(w.api, request("DELETE", "/viewers/bob", "", "Authorization", server)) })
		}
		time.Sleep(100 * time.Millisecond)
		everything() // while the API is full: two likes and two intents are waiting for Kafka
		waiting.Wait()
		defer w.api.OccupySearches()()
		check("GET", list+"?q=a", "")
		ids = strings.NewReplacer("{id}", "cat", "{video}", "cat", "{viewer}", "%00")
		for _, write := range intents {
			check(write[0], write[1], "", "Authorization", server)
		}
		w = newWorld(t, func(c *api.Config) { c.ListedOnly = true })
		for _, write := range intents {
			check(write[0], write[1], "")
		}
		check("POST", like, "")
		check("DELETE", like, "")
		check("POST", batch, `{"likes":[{"video":"cat"}]}`)
		check("POST", "/guests", "")
		private, _, viewer := credentials(t)
		w = newWorld(t, func(c *api.Config) { c.Auth, c.Listings = private, auth.Private })
		check("GET", list, "")
		check("GET", list, "", "Authorization", viewer)
		w = newWorld(t, func(c *api.Config) { c.Rate = 1 })
		for range 11 {
			check("POST", "/erasures", "")
		}
		w = newWorld(t, withGuests(1))
		check("POST", "/guests", "", "Authorization", "Bearer wrong")
		check("POST", "/guests", "", "Origin", "https://foreign.example")
		check("POST", "/guests", strings.Repeat(" ", 64<<10+1))
		check("POST", "/guests", `{"secret":"short"}`)
		check("POST", "/guests", withSecret(""))
		check("POST", "/guests", "")
		w = newWorld(t, func(c *api.Config) {
			c.Auth.Guests, c.Auth.ReadSecret = true, func(context.Context) (string, error) { return "", io.EOF }
		})
		check("POST", "/guests", "")
	})
	if len(wanted) > 0 {
		t.Errorf("the reference describes answers that the API never gave: %v", slices.Sorted(maps.Keys(wanted)))
	}
}

// described returns all answers in the reference, each as method, path and status.
func described(t *testing.T) map[string]bool {
	all := make(map[string]bool)
	for path, item := range reference.API()["paths"].(map[string]any) {
		for method, operation := range item.(map[string]any) {
			for status := range operation.(map[string]any)["responses"].(map[string]any) {
				all[method+" "+path+" "+status] = true
			}
		}
	}
	if len(all) < 15 {
		t.Fatalf("the reference describes %d answers, want at least 15", len(all))
	}
	return all
}

// answered returns an error if the operation does not describe the answer. The
// argument path lists the keys that lead to the operation in the document.
func answered(document *conform.Document, path []string, operation map[string]any, answer *httptest.ResponseRecorder) error {
	status := fmt.Sprint(answer.Code)
	response, is := operation["responses"].(map[string]any)[status].(map[string]any)
	if !is {
		return fmt.Errorf("%s is not described: %s", status, answer.Body)
	}
	path = append(path, "responses", status)
	if ref, is := response["$ref"].(string); is {
		path = strings.Split(strings.TrimPrefix(ref, "#/"), "/")
		response = reference.API()[path[0]].(map[string]any)[path[1]].(map[string]any)[path[2]].(map[string]any)
	}
	retry := answer.Header().Get("Retry-After")
	headers, _ := response["headers"].(map[string]any)
	if (headers["Retry-After"] != nil) != (retry != "") {
		return fmt.Errorf("%s: Retry-After is %q (in the reference: %t); want the header in both or in neither",
			status, retry, headers["Retry-After"] != nil)
	}
	kind, _, _ := strings.Cut(answer.Header().Get("Content-Type"), ";")
	content, _ := response["content"].(map[string]any)
	if content == nil && answer.Body.Len() == 0 {
		return nil
	}
	if content[kind] == nil {
		return fmt.Errorf("%s with the type %q is not described", status, kind)
	}
	return document.Check(answer.Body.String(), append(path, "content", kind, "schema")...)
}

package reference_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/http/reference"
	"distributed-counter/internal/http/reference/conform"
	"distributed-counter/likes"
)

// The golden records of the public topics conform to the schemas of the reference.
func TestRecords(t *testing.T) {
	events, err := conform.New(reference.Events())
	if err != nil {
		t.Fatal(err)
	}
	for pattern, schema := range map[string]string{"final*.json": "final", "live*.json": "running"} {
		names, err := filepath.Glob(filepath.Join("../../../likes/testdata", pattern))
		if err != nil || len(names) < 3 {
			t.Fatalf("%d files match %s, want at least 3 (error: %v)", len(names), pattern, err)
		}
		for _, name := range names {
			record, err := os.ReadFile(name)
			if err != nil {
				t.Fatal(err)
			}
			if err := events.Check(string(record), "components", "schemas", schema); err != nil {
				t.Errorf("%s: %v", name, err)
			}
		}
	}
}

// Each example conforms to the schema beside it, and that schema is itself valid.
func TestExamples(t *testing.T) {
	for name, load := range map[string]func() map[string]any{"api.json": reference.API, "events.json": reference.Events} {
		document, err := conform.New(load())
		if err != nil {
			t.Fatal(err)
		}
		found := 0
		check := func(value any, path ...string) {
			t.Helper()
			found++
			text, err := json.Marshal(value)
			if err == nil {
				err = document.Check(string(text), path...)
			}
			if err != nil {
				t.Errorf("%s: example at %v: %v", name, path, err)
			}
		}
		var walk func(value any, path []string)
		walk = func(value any, path []string) {
			object, is := value.(map[string]any)
			if !is {
				return
			}
			if example, has := object["example"]; has && object["schema"] != nil {
				check(example, append(path, "schema")...)
			}
			if examples, has := object["examples"].([]any); has {
				for _, example := range examples {
					if _, message := object["payload"]; message {
						check(example.(map[string]any)["payload"], append(path, "payload")...)
					} else {
						check(example, path...)
					}
				}
			}
			for member, below := range object {
				walk(below, append(path[:len(path):len(path)], member))
			}
		}
		walk(load(), nil)
		if found < 5 {
			t.Errorf("%s: %d examples, want at least 5", name, found)
		}
	}
}

// The documents use the default names of the topics.
func TestTopics(t *testing.T) {
	topics := likes.DefaultTopics()
	described := make(map[string]bool)
	for _, channel := range reference.Events()["channels"].(map[string]any) {
		described[channel.(map[string]any)["address"].(string)] = true
	}
	for _, name := range append(topics.Aggregations[:], topics.Ingestion, topics.Live, topics.Dead, pairs.DefaultIntents, pairs.DefaultPairs) {
		if !described[name] {
			t.Errorf("topic %s is not described", name)
		}
	}
}

// Requests and Channels return the explanations and examples that a reader needs to try each request and message.
func TestOutline(t *testing.T) {
	for _, r := range reference.Requests() {
		if r.Summary == "" || r.Answer == "" || r.Path == "/likes" && r.Body == "" || strings.Contains(r.Path, "{id}") && len(r.Parameters) < 2 {
			t.Errorf("the request is not explained: %+v", r)
		}
	}
	if first := reference.Requests()[0]; first.Method != "POST" || first.Path != "/videos/{id}/likes" {
		t.Errorf("the first request is %s %s, want POST /videos/{id}/likes", first.Method, first.Path)
	}
	examples := 0
	for _, c := range reference.Channels() {
		for _, m := range c.Messages {
			if m.Text == "" {
				t.Errorf("%s: message %s is not explained", c.Address, m.Name)
			}
			if m.Example != "" {
				examples++
			}
		}
	}
	if examples < 12 {
		t.Errorf("%d messages have an example, want at least 12", examples)
	}
}

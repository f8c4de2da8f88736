package server_test

import (
	"fmt"
	"reflect"
	"regexp"
	"testing"
)

// These tests check what generators of clients need. TestGeneratedClients in standalone/stack runs real ones.

// Each request of the combined document is in the document of its server, where it names no server of its own.
func TestEachServerHasADocument(t *testing.T) {
	inWorld(t, func(w *world) {
		g := w.gateway(nil)
		defer g.stop()
		type document struct {
			Servers any
			Paths   map[string]map[string]map[string]any
		}
		// requests returns the operations of documents by server, method and path.
		requests := func(readsOwnServers bool, urls ...string) map[string]any {
			all := make(map[string]any)
			for _, url := range urls {
				_, text := g.get("GET", url)
				d := decode[document](w, text)
				for path, item := range d.Paths {
					for method, operation := range item {
						servers := d.Servers
						if readsOwnServers && operation["servers"] != nil {
							servers = operation["servers"]
							delete(operation, "servers")
						}
						all[fmt.Sprintf("%v %s %s", servers, method, path)] = operation
					}
				}
			}
			return all
		}
		want := requests(true, "/docs/openapi.json")
		got := requests(false, "/docs/openapi-api.json", "/docs/openapi-gateway.json")
		if len(got) == 0 || len(got) != len(want) {
			t.Errorf("the two documents have %d requests, and the combined one %d", len(got), len(want))
		}
		for request, operation := range want {
			if !reflect.DeepEqual(got[request], operation) {
				t.Errorf("%s: got %v, want %v", request, got[request], operation)
			}
		}
	})
}

// smallInteger matches the places of integers without a maximum that are no counts of likes.
var smallInteger = regexp.MustCompile(`/(parameters|headers|problem)/|/(status|stored|rooms|max_rooms|every|limit)$`)

// A generated client gives an integer 32 bits, unless it has the format int64.
func TestCountsInDocumentsHave64Bits(t *testing.T) {
	inWorld(t, func(w *world) {
		g := w.gateway(nil)
		defer g.stop()
		for _, url := range []string{"/docs/openapi.json", "/docs/events.json"} {
			_, text := g.get("GET", url)
			counts := 0
			eachObject(url+"#", decode[any](w, text), func(place string, schema map[string]any) {
				maximum, bounded := schema["maximum"].(float64)
				if schema["type"] != "integer" || bounded && maximum < 1<<31 || smallInteger.MatchString(place) {
					return
				}
				counts++
				if schema["format"] != "int64" {
					t.Errorf("%s has the format %v, want int64", place, schema["format"])
				}
			})
			if counts == 0 {
				t.Errorf("%s describes no counts", url)
			}
		}
	})
}

// eachObject calls see for each object within a JSON value, with the path that leads to it.
func eachObject(place string, value any, see func(place string, object map[string]any)) {
	switch v := value.(type) {
	case map[string]any:
		see(place, v)
		for name, member := range v {
			eachObject(place+"/"+name, member, see)
		}
	case []any:
		for i, element := range v {
			eachObject(fmt.Sprintf("%s/%d", place, i), element, see)
		}
	}
}

// Package reference holds two machine-readable documents about the data that other programs exchange with
// the counter. One describes the requests of the API (OpenAPI 3.1). The other describes the gateway's events and
// the records in Kafka's topics (AsyncAPI 3.0, with a JSON Schema for each). The gateway serves both at /docs.
//
// The documents are written by hand. The tests of each program use the package "conform" to check that the
// program sends and receives what the documents describe.
package reference

import (
	_ "embed" // the documents
	"encoding/json"
)

//go:embed api.json
var api []byte

//go:embed events.json
var events []byte

// API returns the members "paths" and "components" of an OpenAPI document, for the requests that the API
// answers. The caller may change the result.
func API() map[string]any { return parse(api) }

// Events returns an AsyncAPI document. The caller may change it.
func Events() map[string]any { return parse(events) }

func parse(text []byte) map[string]any {
	var document map[string]any
	if err := json.Unmarshal(text, &document); err != nil {
		panic("reference: " + err.Error()) // cannot happen: tests parse the embedded documents
	}
	return document
}

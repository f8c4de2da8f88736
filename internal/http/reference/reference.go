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

// Strictness states the rule that holds for all routes of both servers.
const Strictness = "A route takes only the parameters and the body that it lists. It refuses all else with 400, and " +
	"names what it takes. Every route also takes these, and ignores them: source, utm_…, fbclid, gclid, key, _, t, " +
	"ts, cb, nocache, a bare number, format=json and window=all; a read also takes v. A parameter may repeat a " +
	"variable of the path. Names, and keywords such as csv, may have any letter case. Two different values for one " +
	"parameter are refused, and so are a header that overrides the method, and X-Idempotency-Key. " +
	"Socket.IO, pages and scripts are outside this rule."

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

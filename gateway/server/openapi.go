package server

import (
	"encoding/json"
	"maps"
	"net/http"
	"reflect"
	"strings"
	"time"

	"distributed-counter/gateway/internal/query"
	"distributed-counter/gateway/internal/response"
	"distributed-counter/internal/http/reference"
	"distributed-counter/internal/http/respond"
)

// freshnessHeaders describes the headers of responses with counts.
var freshnessHeaders = map[string]any{
	response.AsOfHeader: map[string]any{
		"description": "The instant up to which the counts are complete; left out if it is not known yet.",
		"schema":      map[string]any{"type": "string", "format": "date-time"}},
	response.StaleHeader: map[string]any{
		"description": "True while Kafka or the processors are down or lag behind, or the gateway lags behind.",
		"required":    true,
		"schema":      map[string]any{"type": "string", "enum": []string{"true", "false"}}},
}

// object is a JSON object of a document.
type object = map[string]any

// gatewayDocument describes the requests that the gateway answers.
func (g *gateway) gatewayDocument(r *http.Request) object {
	return g.document("Like counter gateway", baseURL(r), gatewayPaths())
}

// apiDocument describes the requests that the API answers.
func (g *gateway) apiDocument(r *http.Request) object {
	return g.document("Like counter API", g.apiURL(r), apiPaths())
}

// combinedDocument describes all requests. Those of the API name their own server, which many generators of clients
// ignore. That is why each server also has a document to itself.
func (g *gateway) combinedDocument(r *http.Request) object {
	paths := gatewayPaths()
	for path, item := range apiPaths() {
		both, is := paths[path].(object)
		if !is {
			both = make(object)
			paths[path] = both
		}
		for method, operation := range item.(object) {
			operation.(object)["servers"] = []any{object{"url": g.apiURL(r)}}
			both[method] = operation
		}
	}
	return g.document("Like counter", baseURL(r), paths)
}

// document returns an OpenAPI 3.1 document for the server with a URL. It deletes the closed paths.
func (g *gateway) document(title, server string, paths object) object {
	maps.DeleteFunc(paths, func(path string, _ any) bool { return g.isClosed(path) })
	return object{
		"openapi":    "3.1.0",
		"info":       object{"title": title, "version": "1", "description": documentText},
		"servers":    []any{object{"url": server}},
		"paths":      paths,
		"components": reference.API()["components"],
	}
}

const documentText = "Likes are sent to the API, and counts are read from the gateway. Generate a client for each, " +
	"from the gateway's /docs/openapi-api.json and /docs/openapi-gateway.json. as_of in a response is the instant up " +
	"to which its counts are complete; stale is true while Kafka or the processors are down or lag behind. " +
	"The headers " + response.AsOfHeader + " and " + response.StaleHeader + " carry the values of as_of and stale, " +
	"too. For CSV and pictures, only the headers carry them. " + reference.Strictness

const postedText = "POST without a body gets the same stream. Use it on a page with a service worker, " +
	"which may keep a GET open after the page is gone."

const ticketRefusalText = "A ticket is missing, wrong or expired, or only allows a like. The member 'refused' names each such video."

// apiPaths describes the API's routes.
func apiPaths() object { return reference.API()["paths"].(object) }

// gatewayPaths describes routes, viewerRoute and ownRoutes.
func gatewayPaths() object {
	errorContent := object{"application/problem+json": object{"schema": schemaOf(reflect.TypeFor[respond.Problem]())}}
	paths := make(object)
	for _, route := range routes {
		parameters := []any{}
		if strings.Contains(route.path, "{id}") {
			parameters = append(parameters, object{"name": "id", "in": "path", "required": true, "example": "cat",
				"description": "The video id, percent-encoded; a slash within it is %2F.",
				"schema":      object{"type": "string", "minLength": 1}})
		}
		parameters = append(parameters, route.queryParameters()...)
		counts := object{"description": "The counts.", "content": route.content()}
		responses := object{
			"200": counts,
			"400": object{"description": "The request is wrong; 'detail' explains why.", "content": errorContent},
			"503": object{"description": "Not all counts have been read yet, the gateway cannot read its disk, " +
				"or it is too busy: try again later.", "content": errorContent},
		}
		if !route.stream {
			counts["headers"] = freshnessHeaders
		}
		if !route.stream && route.name != "totals" && route.body == nil {
			responses["304"] = object{"description": "The client already has the newest counts: their entity tag is in If-None-Match.",
				"headers": freshnessHeaders}
		}
		if route.needsHistory() {
			responses["404"] = object{"description": "This gateway keeps no history.", "content": errorContent}
		}
		if route.stream {
			responses["429"] = object{"description": "There are too many clients with this address: try again later.",
				"content": errorContent}
		}
		if route.listing && !route.stream {
			responses["429"] = object{"content": errorContent,
				"description": "This address is waiting for too many different rankings and sections: try again later."}
		}
		operation := object{"operationId": route.name, "summary": route.summary,
			"parameters": parameters, "responses": responses}
		if route.stream {
			// An operation of its own would only double the methods of generated clients.
			operation["description"] = postedText
		}
		if route.listing {
			operation["security"] = []object{{}, {"serverKey": []string{}}}
			responses["401"] = object{"$ref": "#/components/responses/unauthorized"}
			responses["403"] = object{"description": "COUNTER_LISTINGS demands a key, and a viewer's token is no server key.",
				"content": errorContent}
		}
		if route.takesTickets() {
			operation["security"] = []object{{}, {"serverKey": []string{}}}
			responses["401"] = object{"$ref": "#/components/responses/unauthorized"}
			responses["403"] = object{"description": ticketRefusalText, "content": errorContent}
		}
		if route.ownerOnly {
			operation["security"] = []object{{"serverKey": []string{}}}
			responses["401"] = object{"$ref": "#/components/responses/unauthorized"}
			responses["403"] = object{"description": "A viewer's token is no key.", "content": errorContent}
		}
		if route.body != nil {
			operation["requestBody"] = route.requestBody()
			responses["413"] = object{"description": "The list is too long: send it in parts.", "content": errorContent}
		}
		paths[route.path] = object{strings.ToLower(route.method()): operation}
	}
	paths[viewerRoute.path] = object{"get": viewerOperation(errorContent)}
	for _, route := range ownRoutes {
		responses := object{"200": object{"description": "The answer.", "content": route.content()}}
		get := object{"operationId": route.name, "summary": route.summary, "responses": responses}
		if route.name == "whoami" {
			get["security"] = []object{{}, {"serverKey": []string{}}, {"viewerToken": []string{}}}
			responses["401"] = object{"$ref": "#/components/responses/unauthorized"}
			responses["503"] = object{"description": "The token's signing key cannot be fetched: try again later.",
				"content": errorContent}
		} else if route.example != nil {
			responses["304"] = object{"description": "The client already has this answer: its entity tag is in If-None-Match."}
		}
		paths[route.path] = object{"get": get}
	}
	return paths
}

// viewerOperation describes viewerRoute. The argument describes the body of an error.
func viewerOperation(errorContent map[string]any) map[string]any {
	failure := func(text string) object { return object{"description": text, "content": errorContent} }
	forms := []any{schemaOf(reflect.TypeFor[checkAnswer]()), schemaOf(reflect.TypeFor[pageAnswer]())}
	// With anyOf, a generated TypeScript client would demand the members of both forms.
	answer := object{"schema": object{"oneOf": forms}, "example": viewerRoute.example}
	return object{
		"operationId": viewerRoute.name, "summary": viewerRoute.summary,
		"security":   []object{{"serverKey": []string{}}, {"viewerToken": []string{}}, {}},
		"parameters": append([]any{object{"$ref": "#/components/parameters/viewer"}}, viewerRoute.queryParameters()...),
		"responses": object{
			"200": object{"description": "The viewer's likes. They include all writes from before as_of.",
				"content": object{"application/json": answer}},
			"400": failure("The request is wrong, or Kafka has lost the receipt's write; 'detail' explains which. " +
				"A receipt is also refused if it is another viewer's, or older than a resize: read again without it."),
			"401": object{"$ref": "#/components/responses/unauthorized"},
			"403": failure("The token is that of another viewer; or counts were asked for without valid tickets."),
			"404": object{"$ref": "#/components/responses/off"},
			"409": failure("The receipt is from another Kafka cluster, or from a topic that was deleted. " +
				"A read without it works, but may lack that write."),
			"503": failure("The viewer's processor is away, or has not applied the receipt's write yet, " +
				"or the gateway cannot read the counts that were asked for: try again later."),
		},
	}
}

// queryParameters describes the parameters of the route's query.
func (r route) queryParameters() (all []any) {
	for _, p := range r.query {
		all = append(all, map[string]any{"name": p.Name, "in": "query", "style": "form", "explode": true,
			"example": p.Example, "description": p.Text, "schema": schemaOfParameter(p)})
	}
	return all
}

func schemaOfParameter(p query.Parameter) object {
	schema := schemaOf(reflect.TypeOf(p.Example))
	if p.Values != nil {
		schema["enum"] = p.Values
	}
	return schema
}

// requestBody describes the members of the route's body.
func (r route) requestBody() object {
	properties := make(object)
	for _, p := range r.body {
		schema := schemaOfParameter(p)
		schema["description"] = p.Text
		properties[p.Name] = schema
	}
	schema := object{"type": "object", "properties": properties, "required": []string{query.ListMember},
		"additionalProperties": false}
	return object{"required": true,
		"content": object{"application/json": object{"schema": schema, "example": json.RawMessage(r.exampleBody())}}}
}

// content describes the body of the route's 200 response, for each media type.
func (r route) content() map[string]any {
	forms := make(object)
	if r.example != nil {
		forms["application/json"] = object{"schema": schemaOf(reflect.TypeOf(r.example)), "example": r.example}
	}
	if r.other != "" {
		forms[r.other] = object{"schema": object{"type": "string"}, "example": r.sample}
	}
	return forms
}

// schemaOf returns the JSON Schema of what package encoding/json writes for a value of type t.
func schemaOf(t reflect.Type) map[string]any {
	switch {
	case t == reflect.TypeFor[time.Time](), t == reflect.TypeFor[response.Instant]():
		return object{"type": "string", "format": "date-time"}
	case t.Kind() == reflect.Pointer:
		return object{"anyOf": []any{schemaOf(t.Elem()), object{"type": "null"}}}
	case t.Kind() == reflect.Slice:
		return object{"type": "array", "items": schemaOf(t.Elem())}
	case t.Kind() == reflect.Map:
		return object{"type": "object", "additionalProperties": schemaOf(t.Elem())}
	case t.Kind() == reflect.Bool:
		return object{"type": "boolean"}
	case t.Kind() == reflect.String:
		return object{"type": "string"}
	case t.Kind() == reflect.Struct:
		properties, required := make(object), []string{}
		for _, f := range reflect.VisibleFields(t) {
			name, options, _ := strings.Cut(f.Tag.Get("json"), ",")
			if f.Anonymous || name == "" || name == "-" {
				continue // VisibleFields also lists each field of an embedded struct
			}
			switch {
			case options == "omitempty" && f.Type.Kind() == reflect.Pointer:
				properties[name] = schemaOf(f.Type.Elem()) // a missing value is left out, not null
			case options == "omitempty", len(f.Index) > 1 && t.Field(f.Index[0]).Type.Kind() == reflect.Pointer:
				properties[name] = schemaOf(f.Type)
			case f.Type.Kind() == reflect.Pointer && schemaOf(f.Type.Elem())["type"] == "object":
				// It is always sent, but Java clients of OpenAPI Generator 7.16 refuse null for a required object.
				properties[name] = schemaOf(f.Type)
			default:
				properties[name] = schemaOf(f.Type)
				required = append(required, name)
			}
		}
		// The schema allows members that it does not list, because later versions may add members.
		return object{"type": "object", "properties": properties, "required": required}
	case t.Kind() == reflect.Uint64:
		return object{"type": "integer", "format": "int64", "minimum": 0}
	case t.Kind() == reflect.Int64: // without the format, a generated client has 32 bits
		return object{"type": "integer", "format": "int64"}
	}
	return object{"type": "integer"}
}

// isClosed reports whether nobody may use a path of the reference, which then leaves it out.
func (g *gateway) isClosed(path string) bool {
	return strings.HasPrefix(path, "/viewers/") && g.cfg.Auth.ClosesViewers()
}

// eventsDocument describes the events and the topics, in AsyncAPI.
func eventsDocument(*http.Request) object { return reference.Events() }

// documentResource returns the resource that answers with a document.
func documentResource(document func(*http.Request) object) resource {
	serve := func(w http.ResponseWriter, r *http.Request) error {
		respond.NewContent("application/json; charset=utf-8", "no-cache", respond.Encode(document(r))).ServeHTTP(w, r)
		return nil
	}
	return resource{name: "docs", serve: serve}
}

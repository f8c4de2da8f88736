package reference

import (
	"bytes"
	"cmp"
	"encoding/json"
	"slices"
	"strconv"
	"strings"
	"sync"
)

// Request is a request that the API answers.
type Request struct {
	Method, Path string // in Path, {id} and {video} stand for a video id, and {viewer} for a viewer
	Summary      string
	Parameters   []Parameter
	Body         string // an example, as JSON; "" if the body is ignored
	Answer       string // an example of the answer with status 200 or 202, as JSON
}

// Parameter is a parameter of a request.
type Parameter struct{ Name, Text string }

// Channel is a connection or a topic, together with the kinds of messages that it carries.
type Channel struct {
	Address, Text string
	Messages      []Message
}

// Message is a kind of event or record.
type Message struct {
	Name, Text string
	Example    string // an example of its payload, as JSON; "" if there is none
}

// Requests returns the requests that the API answers, in the order of api.json. The caller must not
// change them.
func Requests() []Request { return requests() }

// Channels returns the connections and topics, in the order of events.json. The caller must not change
// them.
func Channels() []Channel { return channels() }

var (
	requests = sync.OnceValue(parseRequests)
	channels = sync.OnceValue(parseChannels)
)

func parseRequests() []Request {
	d := document(api)
	var all []Request
	for _, path := range members(d.at("paths")) {
		for _, method := range members(d.at("paths", path)) {
			operation := []string{"paths", path, method}
			example := func(of ...string) json.RawMessage {
				return d.at(slices.Concat(operation, of, []string{"content", "application/json", "example"})...)
			}
			r := Request{Method: strings.ToUpper(method), Path: path, Summary: d.text(append(operation, "summary")...),
				Body:   compact(example("requestBody")),
				Answer: cmp.Or(indented(example("responses", "200")), indented(example("responses", "202")))}
			for i := 0; d.at(append(operation, "parameters", strconv.Itoa(i))...) != nil; i++ {
				parameter := append(operation, "parameters", strconv.Itoa(i))
				name, text := d.text(append(parameter, "name")...), d.text(append(parameter, "description")...)
				r.Parameters = append(r.Parameters, Parameter{name, text})
			}
			all = append(all, r)
		}
	}
	return all
}

func parseChannels() []Channel {
	d := document(events)
	var all []Channel
	for _, name := range members(d.at("channels")) {
		channel := Channel{Address: d.text("channels", name, "address"), Text: d.text("channels", name, "description")}
		for _, message := range members(d.at("channels", name, "messages")) {
			at := []string{"channels", name, "messages", message}
			example := d.at(append(at, "examples", "0", "payload")...)
			if example == nil {
				example = d.at(append(at, "payload", "examples", "0")...)
			}
			channel.Messages = append(channel.Messages,
				Message{message, d.text(append(at, "summary")...), indented(example)})
		}
		all = append(all, channel)
	}
	return all
}

// document is a JSON document. Values taken from it keep the order of their members.
type document json.RawMessage

// at returns the value at a path of members and indexes, or nil if there is none. It resolves "$ref".
func (d document) at(path ...string) json.RawMessage {
	value := json.RawMessage(d)
	for _, step := range path {
		var object map[string]json.RawMessage
		var array []json.RawMessage
		if i, err := strconv.Atoi(step); err == nil && json.Unmarshal(value, &array) == nil {
			if i >= len(array) {
				return nil
			}
			value = array[i]
		} else if json.Unmarshal(value, &object) != nil || object[step] == nil {
			return nil
		} else {
			value = object[step]
		}
		var reference struct {
			To string `json:"$ref"`
		}
		if json.Unmarshal(value, &reference) == nil && reference.To != "" {
			value = d.at(strings.Split(strings.TrimPrefix(reference.To, "#/"), "/")...)
		}
	}
	return value
}

// text returns the string at a path, or "" if there is none.
func (d document) text(path ...string) string {
	var text string
	if json.Unmarshal(d.at(path...), &text) != nil {
		return ""
	}
	return text
}

// members returns the names of the members of an object, in their order.
func members(object json.RawMessage) []string {
	var names []string
	decoder := json.NewDecoder(bytes.NewReader(object))
	_, err := decoder.Token() // the opening brace
	for err == nil && decoder.More() {
		var name json.Token
		if name, err = decoder.Token(); err == nil {
			names = append(names, name.(string))
			err = decoder.Decode(new(json.RawMessage))
		}
	}
	if err != nil {
		panic("reference: " + err.Error()) // cannot happen: tests parse the embedded documents
	}
	return names
}

func indented(value json.RawMessage) string {
	return rewritten(value, func(dst *bytes.Buffer) error { return json.Indent(dst, value, "", "  ") })
}

func compact(value json.RawMessage) string {
	return rewritten(value, func(dst *bytes.Buffer) error { return json.Compact(dst, value) })
}

func rewritten(value json.RawMessage, rewrite func(*bytes.Buffer) error) string {
	if value == nil {
		return ""
	}
	var dst bytes.Buffer
	if err := rewrite(&dst); err != nil {
		panic("reference: " + err.Error())
	}
	return dst.String()
}

package server

import (
	"encoding/json"
	"flag"
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"distributed-counter/internal/http/reference"
	"distributed-counter/internal/http/respond"
)

var rewrite = flag.Bool("rewrite", false, "rewrite docs/reference/routes.md")

const (
	routesFile    = "../../docs/reference/routes.md"
	routesCommand = "go test ./gateway/server -run RoutesPage -rewrite"
)

// routesTitle and otherPaths are the page's fixed texts, with ´ in place of a backtick.
const routesTitle = `# Routes

This page is written by ´` + routesCommand + `´, from the descriptions that a gateway serves at ´/docs´.
It lists the routes of [the API](#the-api) and [the gateway](#the-gateway), [the other paths](#other-paths),
and [the events and records](#events-and-records). [HTTP](http.md) has the rules that hold across routes.
`

// otherPaths has the paths that the OpenAPI documents leave out.
const otherPaths = `
## Other paths

| path | server | answer |
|---|---|---|
| ´/healthz´, ´/´ | API | 200 for a load balancer's probes, even while Kafka is down |
| ´/´, ´/v/{id}´, ´/generate´ | gateway | [the page](page.md), that of one video, and the generator of likes |
| ´/like-button.js´ and other scripts | gateway | [the button](../button.md) and the page's files |
| ´/socket.io/´ | gateway | [Socket.IO](http.md#subscribe-with-socketio) |
| ´/docs´ | gateway | this reference, with commands that fit the gateway's settings |
| ´/docs/openapi.json´ | gateway | the routes of both servers, in OpenAPI 3.1 |
| ´/docs/openapi-api.json´, ´/docs/openapi-gateway.json´ | gateway | those of one server, for [generators](clients.md) |
| ´/docs/events.json´ | gateway | the events and records, in AsyncAPI 3.0 |
`

// node is a value within an OpenAPI or AsyncAPI document.
type node struct{ root, value any }

// at returns the value at a path of members, which is nil if there is none. It resolves "$ref".
func (n node) at(path ...string) node {
	members, _ := n.value.(object)
	if to, is := members["$ref"].(string); is {
		return node{n.root, n.root}.at(slices.Concat(strings.Split(to, "/")[1:], path)...)
	}
	if len(path) == 0 {
		return n
	}
	return node{n.root, members[path[0]]}.at(path[1:]...)
}

func (n node) names() []string {
	members, _ := n.value.(object)
	return slices.Sorted(maps.Keys(members))
}

func (n node) elements() (all []node) {
	values, _ := n.value.([]any)
	for _, value := range values {
		all = append(all, node{n.root, value})
	}
	return all
}

// codeWord matches a quoted name, a setting, or a query such as ids=cat,dog.
var codeWord = regexp.MustCompile(`\B'([\w.:]+)'\B|\b(COUNTER_\w+(?:=\w+)?|[a-z_.]+=[\w,&=]*\w)`)

// text returns the description at a path, as Markdown.
func (n node) text(path ...string) string {
	text, _ := n.at(path...).value.(string)
	return strings.NewReplacer("<", `\<`, "|", `\|`).Replace(codeWord.ReplaceAllString(text, "`$1$2`"))
}

// meaning returns the description of a parameter or member, and the values that its schema allows.
func (n node) meaning(schema node) string {
	text := n.text("description")
	var values []string
	for _, value := range schema.at("enum").elements() {
		values = append(values, fmt.Sprintf("`%v`", value.value))
	}
	if values != nil {
		text += " Values: " + strings.Join(values, ", ") + "."
	}
	if value := schema.at("default").value; value != nil {
		text += fmt.Sprintf(" The default is %v.", value)
	}
	if low, high := schema.at("minimum").value, schema.at("maximum").value; low != nil && high != nil {
		text += fmt.Sprintf(" The range is %.0f to %.0f.", low, high)
	}
	return strings.TrimSpace(text)
}

// members returns a row for each described member of a schema, nested ones included.
func (n node) members(prefix string) (rows []string) {
	if items := n.at("items"); items.value != nil {
		return items.members(strings.TrimSuffix(prefix, ".") + "[].")
	}
	for _, name := range n.at("properties").names() {
		member := n.at("properties", name)
		if text := member.meaning(member); text != "" {
			rows = append(rows, row(prefix+name, text))
		}
		rows = append(rows, member.members(prefix+name+".")...)
	}
	return rows
}

func row(name, text string) string { return "| `" + name + "` | " + text + " |\n" }

// joinRows makes one row of those that have the same meaning, such as the members of the three windows.
func joinRows(rows []string) (joined []string) {
	for _, next := range rows {
		name, meaning, _ := strings.Cut(strings.TrimPrefix(next, "| "), " | ")
		end := " | " + meaning
		if i := slices.IndexFunc(joined, func(r string) bool { return strings.HasSuffix(r, end) }); i >= 0 {
			joined[i] = strings.TrimSuffix(joined[i], end) + ", " + name + end
		} else {
			joined = append(joined, next)
		}
	}
	return joined
}

// markdown is a page in the making. Its methods leave out what is empty.
type markdown struct {
	strings.Builder
	section string            // a link to the present section
	tables  map[string]string // by a table's rows, a link to the first section that has them
}

// notInAnchor matches what is dropped from a heading to form its anchor.
var notInAnchor = regexp.MustCompile(`[^\w -]`)

func (m *markdown) heading(title string) {
	m.paragraph("### " + title)
	anchor := strings.ReplaceAll(notInAnchor.ReplaceAllString(strings.ToLower(title), ""), " ", "-")
	m.section = "[" + title + "](#" + anchor + ")"
}

func (m *markdown) paragraph(text string) {
	if text != "" {
		m.WriteString("\n" + text + "\n")
	}
}

func (m *markdown) table(of string, rows []string) {
	if rows != nil {
		m.WriteString("\n| " + of + " | meaning |\n|---|---|\n" + strings.Join(rows, ""))
	}
}

// tableOnce adds a table, or a link if an earlier section has the same rows. It reports whether the rows are new.
func (m *markdown) tableOnce(of, plural string, rows []string) bool {
	text := strings.Join(rows, "")
	if first, seen := m.tables[text]; seen && rows != nil {
		m.paragraph("The " + plural + " are those of " + first + ".")
		return false
	}
	m.tables[text] = m.section
	m.table(of, rows)
	return true
}

// example adds an example, whose JSON keeps the order of its members.
func (m *markdown) example(label, text string) {
	if text == "" {
		return
	}
	if json.Valid([]byte(text)) {
		text = string(respond.Encode(json.RawMessage(text)))
	}
	m.paragraph(label + ":\n\n    " + strings.ReplaceAll(strings.TrimSpace(text), "\n", "\n    "))
}

func (m *markdown) request(r reference.Request, document node) {
	operation := document.at("paths", r.Path, strings.ToLower(r.Method))
	m.heading(r.Method + " " + r.Path)
	m.paragraph(operation.text("summary"))
	m.paragraph(operation.text("description"))
	var parameters, statuses []string
	for _, p := range operation.at("parameters").elements() {
		name := p.text("name")
		if p.text("in") == "path" {
			name = "{" + name + "}"
		}
		parameters = append(parameters, row(name, p.meaning(p.at("schema"))))
	}
	m.table("parameter", parameters)
	m.paragraph(operation.text("requestBody", "description"))
	m.table("member of the body", operation.at("requestBody", "content", "application/json", "schema").members(""))
	m.example("A body", r.Body)
	m.example("An answer", r.Answer)
	for _, status := range operation.at("responses").names() {
		statuses = append(statuses, row(status, operation.text("responses", status, "description")))
	}
	m.tableOnce("status", "statuses", statuses)
}

func (m *markdown) events() {
	events := reference.Events()
	document := node{events, events}
	var channels []string
	var messages []reference.Message
	for _, channel := range reference.Channels() {
		var names []string
		for _, message := range channel.Messages {
			names = append(names, "["+message.Name+"](#"+message.Name+")")
			if !slices.Contains(messages, message) {
				messages = append(messages, message)
			}
		}
		text := node{value: channel.Text}.text()
		channels = append(channels, row(channel.Address, text+" It carries "+strings.Join(names, ", ")+"."))
	}
	m.paragraph("## Events and records")
	m.paragraph(document.text("info", "description"))
	m.table("path or topic", channels)
	for _, message := range messages {
		described := document.at("components", "messages", message.Name)
		m.heading(message.Name)
		m.paragraph(described.text("summary"))
		m.table("header", described.at("headers").members(""))
		isNew := m.tableOnce("member", "members", joinRows(described.at("payload").members("")))
		if isNew && strings.HasPrefix(message.Example, "{") {
			m.example("An example", message.Example)
		}
	}
}

// routesPage returns the text of docs/reference/routes.md.
func routesPage(t *testing.T) string {
	t.Helper()
	m := markdown{tables: make(map[string]string)}
	m.WriteString(strings.ReplaceAll(routesTitle, "´", "`"))
	api := reference.API()
	m.paragraph("## The API")
	for _, r := range reference.Requests() {
		m.request(r, node{api, api})
	}

	var gateway any
	if err := json.Unmarshal(respond.Encode(object{"paths": gatewayPaths(), "components": api["components"]}),
		&gateway); err != nil {
		t.Fatal(err)
	}
	m.paragraph("## The gateway")
	for _, route := range slices.Concat(routes, []route{viewerRoute}, ownRoutes) {
		r := route.request()
		if route.example != nil {
			r.Answer = string(respond.Encode(route.example))
		} else if route.stream {
			r.Answer = route.sample
		}
		m.request(r, node{gateway, gateway})
	}
	m.WriteString(strings.ReplaceAll(otherPaths, "´", "`"))
	m.events()
	return m.String()
}

func TestRoutesPageIsUpToDate(t *testing.T) {
	want := routesPage(t)
	if *rewrite {
		if err := os.WriteFile(routesFile, []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	got, err := os.ReadFile(routesFile)
	if err != nil {
		t.Fatal(err)
	}
	if string(got) != want {
		t.Errorf("%s is out of date: run %s", routesFile, routesCommand)
	}
}

func TestRoutesPageHasThePathsOutsideTheTables(t *testing.T) {
	source, err := os.ReadFile("http.go")
	if err != nil {
		t.Fatal(err)
	}
	text := routesPage(t)
	for _, match := range regexp.MustCompile(`case path == "([^"]+)"`).FindAllStringSubmatch(string(source), -1) {
		if !strings.Contains(text, "### GET "+match[1]+"\n") && !strings.Contains(text, "`"+match[1]+"`") {
			t.Errorf("%s lacks %s: add it to otherPaths", routesFile, match[1])
		}
	}
}

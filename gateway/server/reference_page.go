package server

import (
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"html"
	"net/http"
	"slices"
	"strings"

	"distributed-counter/internal/content"
	"distributed-counter/internal/reference"
)

// shownRequest is a request as the reference page shows it.
type shownRequest struct {
	Method, Path, Summary string
	Parameters            []reference.Parameter
	Curl, Example         string
}

// serveReference answers GET /docs with the reference page.
func (g *gateway) serveReference(w http.ResponseWriter, r *http.Request) error {
	reading, err := readingRequests(baseURL(r))
	if err != nil {
		return err
	}
	hash := sha256.Sum256([]byte(referenceStyle))
	w.Header().Set("Content-Security-Policy",
		"default-src 'none'; style-src 'sha256-"+base64.StdEncoding.EncodeToString(hash[:])+
			"'; base-uri 'none'; form-action 'none'; frame-ancestors 'self'")
	page := referencePage(writingRequests(g.apiURL(r)), reading, reference.Channels())
	content.New("text/html; charset=utf-8", "no-cache", page).ServeHTTP(w, r)
	return nil
}

// writingRequests returns the requests that the API accepts. The argument is the API's URL.
func writingRequests(api string) []shownRequest {
	var all []shownRequest
	for _, r := range reference.Requests() {
		shown := shownRequest{r.Method, r.Path, r.Summary, r.Parameters, "curl ", r.Answer}
		if r.Method != http.MethodGet && r.Body == "" {
			shown.Curl += "-X " + r.Method + " "
		}
		shown.Curl += api + strings.ReplaceAll(r.Path, "{id}", "cat")
		if r.Body != "" {
			shown.Curl += " -d '" + r.Body + "'"
		}
		all = append(all, shown)
	}
	return all
}

// readingRequests returns the requests that the gateway accepts. The argument is the gateway's URL.
func readingRequests(base string) ([]shownRequest, error) {
	var all []shownRequest
	for _, route := range slices.Concat(routes, ownRoutes) {
		shown := shownRequest{Method: http.MethodGet, Path: route.path, Summary: route.summary, Example: route.sample,
			Curl: "curl '" + base + strings.ReplaceAll(route.path, "{id}", "cat")}
		if route.stream {
			shown.Curl = strings.Replace(shown.Curl, "curl", "curl -N", 1) // -N turns off curl's output buffer
		}
		for _, p := range route.query {
			shown.Parameters = append(shown.Parameters, reference.Parameter{Name: p.Name, Text: p.Text})
			if p.shown != "" {
				shown.Curl += "?" + p.Name + "=" + p.shown
			}
		}
		shown.Curl += "'"
		if route.example != nil {
			text, err := json.MarshalIndent(route.example, "", "  ")
			if err != nil {
				return nil, err
			}
			shown.Example = string(text)
		}
		all = append(all, shown)
	}
	return all, nil
}

const referenceStyle = `:root{color-scheme:light dark;--line:light-dark(#d3ded9,#24312f);--soft:light-dark(#fafcfb,#121c1b);
--dim:light-dark(#4c5e59,#9fb2ac);--accent:light-dark(#b8174f,#ff86a9)}
*{box-sizing:border-box}
body{font:16px/1.55 system-ui,sans-serif;max-width:56rem;margin:0 auto;padding:2rem 1rem 5rem;
background:light-dark(#eaf0ed,#0b1312);color:light-dark(#13211e,#e6efec)}
h1{font-size:1.9rem;margin:0 0 .5rem}
h2{margin:3.5rem 0 .5rem;padding-top:1rem;border-top:1px solid var(--line)}
h3{margin:2.2rem 0 .3rem;font:600 1rem/1.5 ui-monospace,monospace;overflow-wrap:anywhere}
h3 b{color:var(--accent)}
p{margin:.4rem 0}
nav a{margin-right:1.2rem;white-space:nowrap}
a{color:inherit;text-decoration-color:var(--accent);text-underline-offset:.2em}
code,pre{font:14px/1.5 ui-monospace,monospace}
pre{white-space:pre-wrap;overflow-wrap:anywhere;margin:.7rem 0;padding:.8rem 1rem}
pre{background:var(--soft);border:1px solid var(--line);border-radius:8px}
dl{display:grid;grid-template-columns:minmax(min-content,auto) 1fr;gap:.3rem 1.2rem;margin:.7rem 0}
dt{font:14px/1.7 ui-monospace,monospace}
dd{margin:0;color:var(--dim)}
details{margin:.7rem 0}
summary{cursor:pointer;color:var(--dim)}
@media(max-width:34rem){dl{grid-template-columns:1fr;gap:0}dd{margin-bottom:.6rem}}`

const referenceHead = `<!doctype html>
<html lang="en"><head><meta charset="utf-8"><meta name="viewport" content="width=device-width">
<title>Like counter: reference</title><style>` + referenceStyle + `</style></head>
<body><main><h1>Reference</h1>
<nav><a href="#write">Send likes</a> <a href="#read">Read counts</a> <a href="#follow">Follow and consume</a>
<a href="docs/openapi.json">OpenAPI</a> <a href="docs/events.json">AsyncAPI</a></nav>
<h2 id="write">Send likes</h2>
<p>Errors are <a href="https://www.rfc-editor.org/rfc/rfc9457">problem details</a>, whose text explains what to do.</p>
`

const referenceReading = `<h2 id="read">Read counts</h2>
<p><code>as_of</code> is the instant up to which the counts are complete; <code>stale</code> is true while Kafka or the
processors are down or lag behind. The headers <code>` + asOfHeader + `</code> and <code>` + staleHeader + `</code>
carry these two values, too. For CSV and pictures, only the headers carry them.</p>
`

const referenceFollowing = `<h2 id="follow">Follow and consume</h2>
<p>All counts are absolute values, not increments. Read the topics with <code>isolation.level=read_committed</code>.</p>
`

// referencePage returns the page in HTML.
func referencePage(writing, reading []shownRequest, channels []reference.Channel) []byte {
	p := markup(referenceHead)
	for _, r := range writing {
		p.request(r)
	}
	p = append(p, referenceReading...)
	for _, r := range reading {
		p.request(r)
	}
	p = append(p, referenceFollowing...)
	for _, c := range channels {
		p.channel(c)
	}
	return append(p, "</main></body></html>\n"...)
}

// markup is HTML. The gateway does not use html/template, because that package calls methods through reflection. The
// linker could then not know which methods are unused. It would keep all methods of all types, and the program would be
// a fifth larger.
type markup []byte

// add escapes the texts for HTML, inserts them into the format, and appends the result.
func (m *markup) add(format string, texts ...string) {
	escaped := make([]any, len(texts))
	for i, text := range texts {
		escaped[i] = html.EscapeString(text)
	}
	*m = fmt.Appendf(*m, format, escaped...)
}

func (m *markup) request(r shownRequest) {
	m.add("<section><h3><b>%s</b> %s</h3>\n<p>%s</p>\n", r.Method, r.Path, r.Summary)
	if len(r.Parameters) > 0 {
		m.add("<dl>")
		for _, p := range r.Parameters {
			m.add("<dt>%s</dt><dd>%s</dd>", p.Name, p.Text)
		}
		m.add("</dl>")
	}
	m.add("\n<pre tabindex=\"0\">%s</pre>\n", r.Curl)
	m.add("<details><summary>Answer</summary><pre tabindex=\"0\">%s</pre></details></section>\n", r.Example)
}

func (m *markup) channel(c reference.Channel) {
	m.add("<section><h3>%s</h3><p>%s</p>\n<dl>", c.Address, c.Text)
	for _, message := range c.Messages {
		m.add("<dt>%s</dt><dd>%s", message.Name, message.Text)
		if message.Example != "" {
			m.add("<details><summary>Example</summary><pre tabindex=\"0\">%s</pre></details>", message.Example)
		}
		m.add("</dd>")
	}
	m.add("</dl></section>\n")
}

package page

import (
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"html"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"distributed-counter/gateway/internal/response"
	"distributed-counter/internal/http/reference"
	"distributed-counter/internal/http/respond"
)

// Request is a request as the reference page shows it.
type Request struct {
	Method, Path, Summary string
	Parameters            []reference.Parameter
	Curl, Example         string
}

// ServeReference answers with the reference page for the requests to the API and to the gateway.
func (p *Files) ServeReference(w http.ResponseWriter, r *http.Request, writing, reading []Request) {
	style := p.fontFaces() + referenceStyle
	hash := sha256.Sum256([]byte(style))
	w.Header().Set("Content-Security-Policy",
		"default-src 'none'; style-src 'sha256-"+base64.StdEncoding.EncodeToString(hash[:])+
			"'; font-src 'self'; img-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'self'")
	page := referencePage(p.referenceTop(style), writing, reading, reference.Channels())
	respond.NewContent("text/html; charset=utf-8", "no-cache", page).ServeHTTP(w, r)
}

// fontFile matches the files of the page's two fonts. Their names change with their content.
var fontFile = regexp.MustCompile(`^assets/(fraunces|instrument-sans)-latin-wght-[\w-]+\.woff2$`)

// fontFaces returns the CSS that declares the page's fonts. Without a page, the reference uses the system's fonts.
func (p *Files) fontFaces() string {
	var faces []string
	for name := range p.files {
		if m := fontFile.FindStringSubmatch(name); m != nil {
			faces = append(faces,
				"@font-face{font-family:"+m[1]+";font-weight:100 900;font-display:swap;src:url("+name+")}\n")
		}
	}
	slices.Sort(faces) // the entity tag must not depend on the map's order
	return strings.Join(faces, "")
}

// referenceTop returns the beginning of the reference, up to the end of a header like that of the page.
func (p *Files) referenceTop(style string) string {
	var icon, logo string
	if p.Has("/icon.svg") {
		icon, logo = `<link rel="icon" href="icon.svg">`, `<img src="icon.svg" alt="" width="28" height="28">`
	}
	return `<!doctype html>
<html lang="en"><head><meta charset="utf-8"><meta name="viewport" content="width=device-width">
<title>Reference · Like counter</title>` + icon + `<style>` + style + `</style></head>
<body><header><a class="name" href="./">` + logo + `Like counter</a>
<a href="./"><span aria-hidden="true">←</span> All videos</a></header>
`
}

// referenceStyle has the colors and measures of web/src/style.
const referenceStyle = `:root{color-scheme:light dark;--ground:light-dark(#eaf0ed,#0b1312);
--line:light-dark(#d3ded9,#24312f);--sheet:light-dark(#fafcfb,#121c1b);--dim:light-dark(#4c5e59,#9fb2ac);
--heart:light-dark(#b8174f,#ff86a9);--tide:light-dark(#0f6b62,#58c7b7);--side:clamp(1rem,.2rem + 3.2vw,4rem)}
*{box-sizing:border-box}
html{scroll-padding-top:4.5rem}
body{font:1rem/1.55 instrument-sans,system-ui,sans-serif;margin:0;background:var(--ground);
color:light-dark(#13211e,#e6efec)}
header{position:sticky;top:0;display:flex;align-items:center;justify-content:space-between;min-height:3.5rem;
padding:0 max(var(--side),50% - 860px + var(--side));background:var(--ground);border-bottom:1px solid var(--line)}
header a{font-weight:550;text-decoration:none}
header a:hover{text-decoration:underline}
.name,h1,h2{font-family:fraunces,Georgia,serif;font-weight:480;letter-spacing:-.012em;line-height:1.15}
.name{display:flex;align-items:center;gap:.6rem;font-size:1.125rem;font-weight:520;color:inherit}
main{max-width:56rem;margin:0 auto;padding:clamp(1.25rem,.8rem + 2vw,3rem) 1rem 5rem}
h1{font-size:clamp(1.75rem,1.3rem + 1.9vw,2.75rem);margin:0 0 .8rem}
h2{font-size:1.5rem;margin:3rem 0 .6rem}
section{margin-top:1rem;padding:1rem clamp(.9rem,2vw,1.5rem);background:var(--sheet);border:1px solid var(--line);
border-radius:18px;overflow-wrap:anywhere}
h3{margin:0 0 .3rem;font:600 1rem/1.5 ui-monospace,monospace}
h3 b{color:var(--heart)}
p{margin:.4rem 0}
nav{display:flex;flex-wrap:wrap;gap:.3rem 1.2rem}
nav ul{flex:1;columns:24rem;margin:.7rem 0 0;padding:0;list-style:none;font:14px/1.8 ui-monospace,monospace;
overflow-wrap:anywhere}
nav li a:not(:hover){text-decoration:none}
a{color:var(--tide);text-underline-offset:.2em}
:focus-visible{outline:2.5px solid var(--tide);outline-offset:2px}
code,pre{font:14px/1.5 ui-monospace,monospace}
pre{white-space:pre-wrap;margin:.7rem 0;padding:.8rem 1rem;background:var(--ground);border-radius:10px}
dl{display:grid;grid-template-columns:fit-content(40%) 1fr;gap:.3rem 1.2rem;margin:.7rem 0}
dt{font:14px/1.7 ui-monospace,monospace}
dd{margin:0;color:var(--dim)}
details{margin:.7rem 0 0}
summary{cursor:pointer;color:var(--dim)}
@media(max-width:34rem){dl{grid-template-columns:1fr;gap:0}dd{margin-bottom:.6rem}}`

const referenceHead = `<main><h1>Reference</h1>
<nav><a href="#write">Send likes</a> <a href="#read">Read counts</a> <a href="#follow">Follow and consume</a>
<a href="docs/openapi.json">OpenAPI</a> <a href="docs/events.json">AsyncAPI</a></nav>
<p>For a like button on your own site, the client package has the element
<code>&lt;like-button video="cat"&gt;</code>, which sends these requests for you. The manual's page
<code>docs/button.md</code> sets it up.</p>
<p>Likes and counts have different servers. So generate one client from
<a href="docs/openapi-api.json">the API's OpenAPI document</a>, and one from
<a href="docs/openapi-gateway.json">the gateway's</a>. These documents also have the members of each body, and all
statuses. <a href="docs/events.json">The AsyncAPI document</a> has the members and headers of events and records.</p>
<p>` + reference.Strictness + `</p>
`

const referenceWriting = `<h2 id="write">Send likes</h2>
<p>Errors are <a href="https://www.rfc-editor.org/rfc/rfc9457">problem details</a>, whose text explains what to do.
For a load balancer's probes, the API answers <code>/healthz</code> and <code>/</code> with 200, even while Kafka is
down.</p>
`

const referenceReading = `<h2 id="read">Read counts</h2>
<p><code>as_of</code> is the instant up to which the counts are complete; <code>stale</code> is true while Kafka or the
processors are down or lag behind. The headers <code>` + response.AsOfHeader + `</code> and <code>` +
	response.StaleHeader + `</code>
carry these two values, too. For CSV and pictures, only the headers carry them.</p>
`

const referenceFollowing = `<h2 id="follow">Follow and consume</h2>
<p>All counts are absolute values, not increments. Read the topics with <code>isolation.level=read_committed</code>.</p>
`

// referencePage returns the page in HTML.
func referencePage(top string, writing, reading []Request, channels []reference.Channel) []byte {
	p := markup(top + referenceHead + variablesNote(slices.Concat(writing, reading)))
	p.add(`<nav aria-label="Index"><ul>`)
	for _, r := range slices.Concat(writing, reading) {
		p.add("<li><a href=\"#%s\">%s</a></li>\n", anchor(r.title()), r.title())
	}
	for _, c := range channels {
		p.add("<li><a href=\"#%s\">%s</a></li>\n", anchor(c.Address), c.Address)
	}
	p = append(p, "</ul></nav>\n"+referenceWriting...)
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

func (r Request) title() string { return r.Method + " " + r.Path }

var notWord = regexp.MustCompile(`\W+`)

// anchor returns the id of the section with a title.
func anchor(title string) string {
	return strings.Trim(notWord.ReplaceAllString(strings.ToLower(title), "-"), "-")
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

func (m *markup) request(r Request) {
	m.add("<section id=\"%s\"><h3><b>%s</b> %s</h3>\n<p>%s</p>\n", anchor(r.title()), r.Method, r.Path, r.Summary)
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
	m.add("<section id=\"%s\"><h3>%s</h3><p>%s</p>\n<dl>", anchor(c.Address), c.Address, c.Text)
	for _, message := range c.Messages {
		m.add("<dt>%s</dt><dd>%s", message.Name, message.Text)
		if message.Example != "" {
			m.add("<details><summary>Example</summary><pre tabindex=\"0\">%s</pre></details>", message.Example)
		}
		m.add("</dd>")
	}
	m.add("</dl></section>\n")
}

// variablesNote returns a paragraph of HTML that explains the variables in the examples, or "" if there are none.
func variablesNote(requests []Request) string {
	var meanings []string
	for _, v := range [][2]string{
		{"KEY", "a server key"},
		{"TOKEN", "a viewer's token"},
		{"VIDEO", "the id of one of this site's videos"},
	} {
		for _, r := range requests {
			if strings.Contains(r.Curl, "$"+v[0]) {
				meanings = append(meanings, "<code>"+v[0]+"</code> to "+v[1])
				break
			}
		}
	}
	if meanings == nil {
		return ""
	}
	return "<p>Before you run the examples, set the shell variable " + strings.Join(meanings, ", and ") + ".</p>\n"
}

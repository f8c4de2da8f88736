package server

import (
	"encoding/json"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"distributed-counter/gateway/internal/page"
	"distributed-counter/internal/http/auth"
	"distributed-counter/internal/http/reference"
)

// serveReference answers GET /docs with the reference page.
func (g *gateway) serveReference(w http.ResponseWriter, r *http.Request) error {
	reading, err := g.readingRequests(r, baseURL(r))
	if err != nil {
		return err
	}
	g.page.ServeReference(w, r, g.writingRequests(r, g.apiURL(r)), reading)
	return nil
}

// writingRequests returns the requests that the API accepts. The argument is the API's URL.
func (g *gateway) writingRequests(from *http.Request, api string) []page.Request {
	var all []page.Request
	for _, r := range reference.Requests() {
		if curl := g.example(from, api, r, route{}); curl != "" {
			all = append(all, page.Request{Method: r.Method, Path: r.Path, Summary: r.Summary,
				Parameters: r.Parameters, Curl: curl, Example: r.Answer})
		}
	}
	return all
}

// readingRequests returns the requests that the gateway accepts. The argument is the gateway's URL.
func (g *gateway) readingRequests(from *http.Request, base string) ([]page.Request, error) {
	var all []page.Request
	for _, route := range slices.Concat(routes, []route{viewerRoute}, ownRoutes) {
		shown := page.Request{Method: route.method(), Path: route.path, Summary: route.summary, Example: route.sample,
			Curl: g.example(from, base, route.request(), route)}
		if shown.Curl == "" {
			continue
		}
		for _, p := range slices.Concat(route.query, route.body) {
			shown.Parameters = append(shown.Parameters, reference.Parameter{Name: p.Name, Text: p.Text})
		}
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

// request returns the method and the path of a route, with an example of its body.
func (r *route) request() reference.Request {
	return reference.Request{Method: r.method(), Path: r.path, Body: r.exampleBody()}
}

// example returns the curl command for a request of the reference, with the credentials and the video that the
// settings demand. It returns "" if they let nobody send the request. What the gateway cannot know is a variable of
// the shell, which the reference page explains.
func (g *gateway) example(from *http.Request, base string, r reference.Request, of route) string {
	credential, possible := g.credentialFor(from, r, of)
	if !possible {
		return ""
	}
	words := []string{"curl"}
	if of.stream {
		words = append(words, "-N") // turns off curl's output buffer
	}
	if r.Method != http.MethodGet && r.Body == "" {
		words = append(words, "-X", r.Method)
	}
	if credential != "" {
		words = append(words, `-H "Authorization: Bearer `+credential+`"`)
	}
	segment, text := g.exampleVideo()
	viewer := "ann"
	if credential == "$TOKEN" {
		viewer = "me"
	}
	address := base + strings.NewReplacer("{id}", segment, "{video}", segment, "{viewer}", viewer).Replace(r.Path)
	for _, p := range of.query {
		if p.Shown != "" {
			address += "?" + p.Name + "=" + strings.Replace(p.Shown, "cat", segment, 1)
		}
	}
	switch {
	case segment == videoVariable:
		address = `"` + address + `"`
	case of.path != "":
		address = "'" + address + "'"
	}
	words = append(words, address)
	if r.Body != "" {
		if segment != "cat" || !g.cfg.VideoIDs.Allows([]byte("dog")) {
			r.Body = strings.NewReplacer("cat", text, "dog", text).Replace(r.Body)
		}
		words = append(words, "-d", "'"+r.Body+"'")
	}
	return strings.Join(words, " ")
}

// credentialFor returns the variable with the key or token that a request of the page's reader needs, if any.
func (g *gateway) credentialFor(from *http.Request, r reference.Request, of route) (variable string, possible bool) {
	keys := len(g.cfg.Auth.ServerKeys) > 0
	switch {
	case r.Path == "/guests":
		return "", g.cfg.Auth.Guests
	case strings.HasPrefix(r.Path, "/viewers/"):
		if mode := g.viewersMode(from); mode != "token" {
			return "", mode == "open"
		}
		if !keys {
			return "$TOKEN", true
		}
	case of.needsHistory() && g.cfg.HistoryBytes <= 0:
		return "", false
	case of.ownerOnly:
		if !g.verifier.GuardsRankings(auth.AutoListings, from) && g.cfg.Listings != auth.Private {
			return "", true
		}
	case of.listing && g.verifier.GuardsRankings(g.cfg.Listings, from):
	case r.Path == "/videos/metadata" && g.cfg.Listings == auth.Private:
	case of.takesTickets() && g.verifier.Guards(auth.Read):
	case r.Method == http.MethodGet:
		return "", true
	case g.verifier.Guards(auth.Like):
	case g.verifier.PermitWrite(g.anonymous(from),
		r.Method == http.MethodPost && r.Body == "") == nil:
		return "", true
	}
	return "$KEY", keys
}

const videoVariable = "$VIDEO"

// exampleVideo returns an id that the API accepts, as written in a URL, and within JSON in single quotes.
func (g *gateway) exampleVideo() (segment, text string) {
	id := g.cfg.VideoIDs.Example()
	if g.cfg.ListedOnly || id == "" || strings.ContainsAny(id, `'"\`) { // only the API has the list
		return videoVariable, `'"` + videoVariable + `"'`
	}
	return strings.ReplaceAll(url.QueryEscape(id), "+", "%20"), id
}

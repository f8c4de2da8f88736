package server

import (
	"net/http"
	"net/url"
	"strings"

	"distributed-counter/internal/auth"
	"distributed-counter/internal/reference"
)

// example returns the curl command for a request of the reference, with the credentials and the video that the
// settings demand. It returns "" if they let nobody send the request. What the gateway cannot know is a variable of
// the shell; see [variablesNote].
func (g *gateway) example(base string, r reference.Request, of route) string {
	credential, possible := g.credentialFor(r, of)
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
		if p.shown != "" {
			address += "?" + p.Name + "=" + strings.Replace(p.shown, "cat", segment, 1)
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

// credentialFor returns the variable with the key or token that a request needs, if any.
func (g *gateway) credentialFor(r reference.Request, of route) (variable string, possible bool) {
	keys := len(g.cfg.Auth.ServerKeys) > 0
	switch {
	case r.Path == "/guests":
		return "", g.cfg.Auth.Guests
	case strings.HasPrefix(r.Path, "/viewers/"):
		if mode := g.viewersMode(); mode != "token" {
			return "", mode == "open"
		}
		if !keys {
			return "$TOKEN", true
		}
	case of.needsHistory() && g.cfg.HistoryBytes <= 0:
		return "", false
	case of.listing, r.Path == "/videos/metadata":
		if !g.cfg.PrivateListings {
			return "", true
		}
	case r.Method == http.MethodGet:
		return "", true
	case g.cfg.Anonymous.Permit(auth.Caller{Anonymous: true}, r.Method == http.MethodPost && r.Body == "") == nil:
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

// variablesNote returns a paragraph of HTML that explains the variables in the examples, or "" if there are none.
func variablesNote(requests []shownRequest) string {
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

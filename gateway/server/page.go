package server

import (
	"net/http"
	"regexp"
	"strings"

	"distributed-counter/gateway/internal/followers"
	"distributed-counter/gateway/internal/page"
	"distributed-counter/gateway/internal/query"
	"distributed-counter/gateway/internal/response"
	"distributed-counter/internal/http/auth"
	"distributed-counter/internal/http/respond"
	"distributed-counter/likes"
)

// servePage answers with a file of the page, and sets the Content-Security-Policy header. The page can send
// thousands of likes, so the policy forbids other sites to show the page in a frame. With a frame, such a site could
// trick a visitor into clicking the page's buttons.
func (g *gateway) servePage(w http.ResponseWriter, r *http.Request) error {
	if to := g.page.Redirect(sentPath(r)); to != "" {
		// http.Redirect would make the address absolute.
		w.Header().Set("Location", strings.TrimSuffix(to+"?"+r.URL.RawQuery, "?"))
		w.WriteHeader(http.StatusFound)
		return nil
	}
	if id, is := page.VideoOf(sentPath(r)); is {
		if _, err := query.PathID(id); err != nil {
			return err
		}
	}
	h := w.Header()
	h.Set("Content-Security-Policy", page.Policy(r.Host, g.apiURL(r)))
	h.Set("Referrer-Policy", "same-origin")
	if g.isPrivatePage(sentPath(r)) {
		if err := g.verifier.PermitListing(auth.Private, r); err != nil {
			return g.askForKey(w, r, err)
		}
	}
	if page.IsScript(sentPath(r)) && h.Get("Access-Control-Allow-Origin") != "*" {
		// Some CDNs keep scripts and ignore Vary. They would hand this site's answer to another.
		h.Set("Cache-Control", page.PrivateCaching(sentPath(r)))
	}
	g.page.Serve(w, r, sentPath(r))
	return nil
}

// isPrivatePage reports whether a path of the page needs a server key. Scripts, styles and fonts never do.
func (g *gateway) isPrivatePage(path string) bool {
	return g.cfg.Listings == auth.Private && page.IsHTML(path)
}

// askForKey refuses a request for a private page. A browser cannot send a key when it opens an address, so its 401
// carries the page's HTML. That has no data, and its script asks for the key.
func (g *gateway) askForKey(w http.ResponseWriter, r *http.Request, refusal error) error {
	body, found := g.page.Body(sentPath(r))
	if !found || !strings.Contains(r.Header.Get("Accept"), "text/html") {
		return refusal
	}
	w.Header().Set("WWW-Authenticate", "Bearer")
	respond.WriteBody(w, r, http.StatusUnauthorized, "text/html; charset=utf-8", body)
	return nil
}

// pageConfig is the response to GET /config.json.
type pageConfig struct {
	API       string       `json:"api"` // a URL to which the page appends "/videos/…"
	Live      string       `json:"live_event"`
	Windows   []pageWindow `json:"windows"`
	MaxRooms  int          `json:"max_rooms"`
	Generator bool         `json:"generator,omitempty"` // whether there is a page at /generate
	Demo      bool         `json:"demo,omitempty"`      // whether processors add likes of their own
	Viewers   string       `json:"viewers,omitempty"`   // "open" or "token"; left out if viewers are off
	Guests    bool         `json:"guests,omitempty"`    // whether the API answers POST /guests
	Anonymous string       `json:"anonymous,omitempty"` // "single" or "off"
	Listings  string       `json:"listings,omitempty"`  // "auto" or "private"
	Tickets   string       `json:"tickets,omitempty"`   // "all" or "likes"
}

type pageWindow struct {
	Name  string `json:"name"`
	Event string `json:"event"` // the event with the window's final counts
	Ms    int64  `json:"ms"`
}

// serveConfig answers with the settings that the page needs.
func (g *gateway) serveConfig(w http.ResponseWriter, r *http.Request) error {
	config := pageConfig{API: g.apiURL(r), Live: followers.LiveEvent, MaxRooms: g.cfg.MaxRooms, Demo: g.cfg.Demo,
		Generator: g.cfg.Generator, Viewers: g.viewersMode(r), Guests: g.cfg.Auth.Guests || g.cfg.LocalGuests(r) != nil}
	if writes := g.cfg.Auth.Anonymous.For(g.anonymous(r)); writes != auth.Open {
		config.Anonymous = string(writes)
	}
	if g.verifier.GuardsRankings(g.cfg.Listings, r) {
		config.Listings = string(g.cfg.Listings)
	}
	switch {
	case g.verifier.Guards(auth.Read):
		config.Tickets = "all"
	case g.verifier.Guards(auth.Like):
		config.Tickets = "likes"
	}
	for i, l := range likes.Windows {
		config.Windows = append(config.Windows,
			pageWindow{l.Name, g.cfg.EventNames[i], int64(l.Panes) * g.cfg.Pane.Milliseconds()})
	}
	body := respond.Encode(config)
	w.Header().Set("Cache-Control", briefly)
	response.WriteTagged(w, r, body, body)
	return nil
}

// anonymous returns the caller of a request, without its credentials.
func (g *gateway) anonymous(r *http.Request) auth.Caller {
	return auth.Caller{Anonymous: true, Local: g.verifier.Trusts(r)}
}

// apiURL returns the URL to which likes are sent. If the configured URL begins with a colon, apiURL takes the
// scheme and the host from the request.
func (g *gateway) apiURL(r *http.Request) string {
	if !strings.HasPrefix(g.cfg.APIURL, ":") {
		return g.cfg.APIURL
	}
	base := origin(r)
	if host, port, found := strings.CutLast(base, ":"); found && !strings.ContainsAny(port, "]/") {
		base = host
	}
	return base + g.cfg.APIURL
}

// plainPrefix matches a path that is safe to write into a shell command or a page without
// escaping.
var plainPrefix = regexp.MustCompile(`^(/[A-Za-z0-9._~-]+)+$`)

// baseURL returns the URL of the gateway as the client sees it. If a proxy serves the gateway under a path prefix,
// the URL includes that prefix.
func baseURL(r *http.Request) string {
	return origin(r) + plainPrefix.FindString(strings.TrimSuffix(r.Header.Get("X-Forwarded-Prefix"), "/"))
}

// origin returns the scheme and the host of the gateway as the client sees them.
func origin(r *http.Request) string {
	if r.TLS != nil || r.Header.Get("X-Forwarded-Proto") == "https" {
		return "https://" + r.Host
	}
	return "http://" + r.Host
}

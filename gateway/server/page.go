package server

import (
	"errors"
	"fmt"
	"io/fs"
	"mime"
	"net/http"
	"path"
	"regexp"
	"strings"

	"distributed-counter/internal/content"
	"distributed-counter/internal/problem"
	"distributed-counter/likes"
)

// maxPage bounds the total size of the page's files, which are kept in memory.
const maxPage = 32 << 20

// page serves files that do not change while the process runs.
type page struct {
	files map[string]*content.Content // by path, without the leading slash
}

// generatorFile is the page of the like generator.
const generatorFile = "generate.html"

// newPage reads the files of a page, with or without the like generator.
func newPage(from fs.FS, generator bool) (*page, error) {
	p := &page{files: make(map[string]*content.Content)}
	if from == nil {
		return p, nil
	}
	left := int64(maxPage)
	err := fs.WalkDir(from, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		body, err := fs.ReadFile(from, name)
		if err != nil {
			return err
		}
		if left -= int64(len(body)); left < 0 {
			return fmt.Errorf("the files of the page together exceed %d bytes", maxPage)
		}
		if name != generatorFile || generator {
			p.files[name] = newFile(name, body)
		}
		return nil
	})
	if _, is := p.files["index.html"]; err == nil && !is {
		err = errors.New("there is no index.html")
	}
	if err != nil {
		return nil, fmt.Errorf("read the page: %w", err)
	}
	return p, nil
}

func newFile(name string, body []byte) *content.Content {
	contentType, cache := mime.TypeByExtension(path.Ext(name)), "no-cache"
	if contentType == "" {
		contentType = http.DetectContentType(body)
	}
	if strings.HasPrefix(name, "assets/") {
		cache = "public, max-age=31536000, immutable" // these files get a new name when their content changes
	} else if path.Ext(name) == ".js" {
		cache = "public, max-age=3600, stale-while-revalidate=86400" // other sites load these with every page
	}
	return content.New(contentType, cache, body)
}

// noPage is served if there is no page.
const noPage = "This is the gateway of a like counter; it has no page built in.\n" +
	"Counts: /videos/{id}/likes and /videos/trending; pushed over Socket.IO at /socket.io/.\n"

// fileOf returns the name of the file at an escaped path.
func fileOf(path string) string {
	if path == "/" {
		return "index.html"
	}
	if path == "/overview" {
		return "overview.html"
	}
	if path == "/generate" {
		return generatorFile
	}
	if _, is := videoOf(path); is {
		return "v/index.html" // the page takes the video's id from its address
	}
	return strings.TrimPrefix(path, "/")
}

// videoOf returns the {id} segment of an escaped path, and reports whether the path has the form /v/{id}.
func videoOf(path string) (segment string, is bool) {
	segment, is = strings.CutPrefix(path, "/v/")
	return segment, is && segment != "" && !strings.Contains(segment, "/")
}

// has reports whether something is served at an escaped path. There always is something at /.
func (p *page) has(path string) bool {
	return path == "/" || p.files[fileOf(path)] != nil
}

// serve answers with a file, or with a short text if there is no page.
func (p *page) serve(w http.ResponseWriter, r *http.Request) error {
	if f := p.files[fileOf(sentPath(r))]; f != nil {
		f.ServeHTTP(w, r)
		return nil
	}
	w.Header().Set("Cache-Control", "no-cache")
	problem.WriteBody(w, r, http.StatusOK, "text/plain; charset=utf-8", []byte(noPage))
	return nil
}

// pageConfig is the response to GET /config.json.
type pageConfig struct {
	API       string       `json:"api"` // a URL to which the page appends "/videos/…"
	Live      string       `json:"live_event"`
	Windows   []pageWindow `json:"windows"`
	MaxRooms  int          `json:"max_rooms"`
	Generator bool         `json:"generator,omitempty"` // whether there is a page at /generate
	Viewers   string       `json:"viewers,omitempty"`   // "open" or "token"; left out if viewers are off
	Guests    bool         `json:"guests,omitempty"`    // whether the API answers POST /guests
	Anonymous string       `json:"anonymous,omitempty"` // "single" or "off"
	Listings  string       `json:"listings,omitempty"`  // "private"
}

type pageWindow struct {
	Name  string `json:"name"`
	Event string `json:"event"` // the event with the window's final counts
	Ms    int64  `json:"ms"`
}

// serveConfig answers with the settings that the page needs.
func (g *gateway) serveConfig(w http.ResponseWriter, r *http.Request) error {
	config := pageConfig{API: g.apiURL(r), Live: liveEvent, MaxRooms: g.cfg.MaxRooms, Generator: g.cfg.Generator,
		Viewers: g.viewersMode(), Guests: g.cfg.Auth.Guests}
	if g.cfg.Anonymous.Restricts() {
		config.Anonymous = string(g.cfg.Anonymous)
	}
	if g.cfg.PrivateListings {
		config.Listings = "private"
	}
	for i, l := range likes.Windows {
		config.Windows = append(config.Windows,
			pageWindow{l.Name, g.cfg.EventNames[i], int64(l.Panes) * g.cfg.Pane.Milliseconds()})
	}
	body := problem.Encode(config)
	w.Header().Set("Cache-Control", briefly)
	writeTagged(w, r, body, body)
	return nil
}

// apiURL returns the URL to which likes are sent. If the configured URL begins with a colon, apiURL takes the
// scheme and the host from the request.
func (g *gateway) apiURL(r *http.Request) string {
	if !strings.HasPrefix(g.cfg.APIURL, ":") {
		return g.cfg.APIURL
	}
	base := origin(r)
	if i := strings.LastIndexByte(base, ':'); i > strings.LastIndexByte(base, ']') &&
		i > strings.LastIndexByte(base, '/') {
		base = base[:i] // without the port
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

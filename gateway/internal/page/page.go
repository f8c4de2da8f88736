// Package page serves what people open in a browser: the files of the page, with their Content-Security-Policy, and
// the reference at /docs. It does not decide who may see them.
package page

import (
	"errors"
	"fmt"
	"io/fs"
	"mime"
	"net/http"
	"net/url"
	"path"
	"regexp"
	"strings"

	"distributed-counter/internal/http/respond"
)

// maxPage bounds the total size of the page's files, which are kept in memory.
const maxPage = 32 << 20

// Files serves files that do not change while the process runs.
type Files struct {
	files map[string]*respond.Content // by path, without the leading slash
}

// generatorFile is the page of the like generator.
const generatorFile = "generate.html"

// New reads the files of a page, with or without the like generator.
func New(from fs.FS, generator bool) (*Files, error) {
	p := &Files{files: make(map[string]*respond.Content)}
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

func newFile(name string, body []byte) *respond.Content {
	contentType := mime.TypeByExtension(path.Ext(name))
	if contentType == "" {
		contentType = http.DetectContentType(body)
	}
	return respond.NewContent(contentType, cacheControl(name, "public"), body)
}

// cacheControl returns the Cache-Control of a file. The scope is "public" or "private".
func cacheControl(name, scope string) string {
	switch {
	case strings.HasPrefix(name, "assets/"):
		return scope + ", max-age=31536000, immutable" // these files get a new name when their content changes
	case path.Ext(name) == ".js":
		return scope + ", max-age=3600, stale-while-revalidate=86400" // other sites load these with every page
	}
	return "no-cache"
}

// PrivateCaching returns the Cache-Control with which only a browser keeps the script at an escaped path.
func PrivateCaching(path string) string { return cacheControl(fileOf(path), "private") }

// noPage is served if there is no page.
const noPage = "This is the gateway of a like counter; it has no page built in.\n" +
	"Counts: /videos/{id}/likes and /videos/trending; pushed over Socket.IO at /socket.io/.\n"

// videoFile is the page of every video. It takes the id from its address.
const videoFile = "v/index.html"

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
	if _, is := VideoOf(path); is {
		return videoFile
	}
	return strings.TrimPrefix(path, "/")
}

// VideoOf returns the {id} segment of an escaped path, and reports whether the path has the form /v/{id}.
func VideoOf(path string) (segment string, is bool) {
	segment, is = strings.CutPrefix(path, "/v/")
	return segment, is && segment != "" && !strings.Contains(segment, "/")
}

// Has reports whether something is served at an escaped path. There always is something at /.
func (p *Files) Has(path string) bool {
	return path == "/" || p.files[fileOf(path)] != nil || p.Redirect(path) != ""
}

// Redirect returns the address of a page whose escaped path was typed with a final slash, or with plain slashes in a
// video's id, and otherwise "". The address is relative, since a proxy may serve the gateway under a prefix.
func (p *Files) Redirect(path string) string {
	id, ofVideo := strings.CutPrefix(path, "/v/")
	if ofVideo && strings.Contains(id, "/") && p.files[videoFile] != nil {
		up := strings.Repeat("../", strings.Count(id, "/"))
		if !strings.HasPrefix(id, "/") && !strings.Contains(id, "://") { // a path or a URL keeps its final slash
			id = strings.TrimSuffix(id, "/")
		}
		return up + strings.ReplaceAll(id, "/", "%2F")
	}
	switch name := strings.TrimSuffix(path, "/"); {
	case name == path:
		return ""
	case name == "/docs", (name == "/overview" || name == "/generate") && p.Has(name):
		return ".." + name
	}
	return ""
}

// Serve answers with the file at an escaped path, or with a short text if there is no page.
func (p *Files) Serve(w http.ResponseWriter, r *http.Request, path string) {
	if f := p.files[fileOf(path)]; f != nil {
		f.ServeHTTP(w, r)
		return
	}
	w.Header().Set("Cache-Control", "no-cache")
	respond.WriteBody(w, r, http.StatusOK, "text/plain; charset=utf-8", []byte(noPage))
}

// Body returns the content of the file at an escaped path, and reports whether there is such a file.
func (p *Files) Body(path string) (body []byte, found bool) {
	if f := p.files[fileOf(path)]; f != nil {
		return f.Body(), true
	}
	return nil, false
}

// IsHTML reports whether an escaped path names a document, as opposed to a script, a style or a font.
func IsHTML(path string) bool { return strings.HasSuffix(fileOf(path), ".html") }

// IsScript reports whether an escaped path names a script.
func IsScript(path string) bool { return strings.HasSuffix(fileOf(path), ".js") }

// plainHost matches a Host header that may be written into a Content-Security-Policy: a name or an IPv4 address,
// with or without a port. Any other value could inject directives into the policy.
var plainHost = regexp.MustCompile(`^[A-Za-z0-9._\-]+(:[0-9]+)?$`)

// ipv6Host matches a Host header with an IPv6 address. Browsers ignore such addresses in a policy.
var ipv6Host = regexp.MustCompile(`^\[[0-9A-Fa-f:.]+\](:[0-9]+)?$`)

// Policy returns the Content-Security-Policy of the page. The policy lets the page use its own files, the
// gateway at the host over HTTP and WebSocket, and the API.
func Policy(host, apiURL string) string {
	// In some browsers 'self' does not include WebSockets.
	connect := "'self'" + source("ws", host) + source("wss", host)
	if api, err := url.Parse(apiURL); err == nil && api.Scheme != "" {
		connect += source(api.Scheme, api.Host)
	}
	return strings.Join([]string{
		"default-src 'none'",
		"script-src 'self'",
		"worker-src 'self'", // the like generator's timer is in a worker, so that it runs while the page is hidden
		"style-src 'self'",
		"font-src 'self'",
		"img-src 'self' http: https:", // the list of videos may have thumbnails at any address
		"manifest-src 'self'",
		"connect-src " + connect,
		"base-uri 'none'",
		"form-action 'none'",
		"frame-ancestors 'self'",
	}, "; ")
}

// source returns a source expression for a policy, with a leading space: a scheme with a
// host, or the scheme alone if the host is an IPv6 address. If the host is neither a name
// nor an address, source returns "" to keep it out of the policy.
func source(scheme, host string) string {
	switch {
	case plainHost.MatchString(host):
		return " " + scheme + "://" + host
	case ipv6Host.MatchString(host):
		return " " + scheme + ":"
	}
	return ""
}

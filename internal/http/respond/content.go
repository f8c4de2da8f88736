package respond

import (
	"bytes"
	"crypto/sha256"
	"encoding/base64"
	"net/http"
	"strconv"
	"strings"
	"sync"

	"github.com/klauspost/compress/gzip"
)

// Content is a body that does not change, with its headers. It is an
// [http.Handler] for GET and HEAD, and safe for concurrent use. It handles entity tags, with which clients avoid
// fetching the same bytes again (RFC 9110, section 8.8.3), and compression (section 12.5.3).
type Content struct {
	contentType, cacheControl string

	body    []byte
	gzipped func() []byte // returns the compressed body, computed once, or nil if compression saves too little
	tag     string
}

// shortest is the minimum length of a body that is compressed, in bytes. A shorter body
// fits into one packet anyway.
const shortest = 1024

// NewContent returns the content for a body, which must not change afterwards. The tag
// is a hash of the body, so every process that serves the body sends the same tag.
func NewContent(contentType, cacheControl string, body []byte) *Content {
	return &Content{contentType: contentType, cacheControl: cacheControl, body: body, tag: entityTag(body),
		gzipped: sync.OnceValue(func() []byte { return compress(thorough, body) })}
}

// NewWeakContent is like NewContent, for a body that is served only once, and so is compressed in haste. Its weak tag
// is a hash of the last arguments, in which the caller passes the parts of the body that matter to clients. Bodies
// with the same weak tag are equivalent, but may differ in their bytes.
func NewWeakContent(contentType, cacheControl string, body []byte, tagged ...[]byte) *Content {
	return &Content{contentType: contentType, cacheControl: cacheControl, body: body, tag: "W/" + entityTag(tagged...),
		gzipped: sync.OnceValue(func() []byte { return compress(hasty, body) })}
}

// Body returns the uncompressed body. The caller must not change it.
func (c *Content) Body() []byte { return c.body }

// These are pools of gzip writers, each of which takes about a megabyte. The standard library's writer would clear
// most of that for every body.
var thorough, hasty = writersOf(7), writersOf(gzip.BestSpeed)

func writersOf(level int) *sync.Pool {
	return &sync.Pool{New: func() any {
		z, _ := gzip.NewWriterLevel(nil, level) // the level is valid
		return z
	}}
}

func compress(writers *sync.Pool, body []byte) []byte {
	var small bytes.Buffer
	z := writers.Get().(*gzip.Writer)
	defer writers.Put(z)
	z.Reset(&small)
	_, _ = z.Write(body) // cannot fail: it writes to memory
	_ = z.Close()
	if small.Len() > len(body)*9/10 {
		return nil
	}
	return small.Bytes()
}

// ServeHTTP answers with the content, or with 304 if the client has it already. It keeps a header
// Cache-Control that is already set.
func (c *Content) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	h := w.Header()
	if h.Get("Cache-Control") == "" {
		h.Set("Cache-Control", c.cacheControl)
	}
	body, tag, encoding := c.body, c.tag, ""
	if len(body) >= shortest {
		Vary(h, "Accept-Encoding")
		if acceptsGzip(r.Header) && c.gzipped() != nil {
			// A strong tag identifies the bytes, so the compressed form has its own tag.
			body, tag, encoding = c.gzipped(), strings.TrimSuffix(c.tag, `"`)+`-gz"`, "gzip"
		}
	}
	if notModified(w, r, tag) {
		return
	}
	if encoding != "" {
		h.Set("Content-Encoding", encoding)
	}
	h.Set("Content-Type", c.contentType)
	h.Set("Content-Length", strconv.Itoa(len(body)))
	w.WriteHeader(http.StatusOK)
	if r.Method != http.MethodHead { // net/http would drop the body for HEAD by itself, but AWS Lambda would not
		_, _ = w.Write(body) // an error means that the client is gone
	}
}

// Vary adds a name to the header Vary, and keeps that on one line: nginx before 1.23 heeds only the last.
func Vary(h http.Header, name string) {
	if others := h.Get("Vary"); others != "" {
		name = others + ", " + name
	}
	h.Set("Vary", name)
}

// entityTag returns the strong entity tag of a body, which may come in pieces.
func entityTag(body ...[]byte) string {
	hash := sha256.New()
	for _, piece := range body {
		hash.Write(piece)
	}
	return `"` + base64.RawURLEncoding.EncodeToString(hash.Sum(nil)[:12]) + `"`
}

// notModified sets the ETag of an answer. If the client has content with that tag,
// notModified answers 304 and returns true. Tags are compared weakly, as RFC 9110,
// section 13.1.2, requires.
func notModified(w http.ResponseWriter, r *http.Request, tag string) bool {
	w.Header().Set("ETag", tag)
	for _, line := range r.Header.Values("If-None-Match") {
		for known := range strings.SplitSeq(line, ",") {
			known = strings.TrimSpace(known)
			if known == "*" || strings.TrimPrefix(known, "W/") == strings.TrimPrefix(tag, "W/") {
				w.WriteHeader(http.StatusNotModified)
				return true
			}
		}
	}
	return false
}

// acceptsGzip reports whether Accept-Encoding gives gzip a weight above zero. If
// the header does not name gzip, the weight of the wildcard "*" decides.
func acceptsGzip(h http.Header) bool {
	named, accepted, wildcard := false, false, false
	for _, line := range h.Values("Accept-Encoding") {
		for each := range strings.SplitSeq(line, ",") {
			coding, params, _ := strings.Cut(each, ";")
			switch strings.ToLower(strings.TrimSpace(coding)) {
			case "gzip", "x-gzip":
				named, accepted = true, accepted || weighs(params)
			case "*":
				wildcard = weighs(params)
			}
		}
	}
	return accepted || wildcard && !named
}

// weighs reports whether parameters such as ";q=0.5" give a weight above zero. A
// malformed weight counts as zero: the client then gets the plain body, which every
// client can read.
func weighs(params string) bool {
	params = strings.TrimSpace(params)
	if params == "" {
		return true
	}
	name, value, _ := strings.Cut(params, "=")
	weight, err := strconv.ParseFloat(strings.TrimSpace(value), 64)
	return strings.EqualFold(strings.TrimSpace(name), "q") && err == nil && weight > 0 && weight <= 1
}

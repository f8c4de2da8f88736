package catalog

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"runtime"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"
	"unicode"
	"unicode/utf8"

	"golang.org/x/sync/semaphore"
	"golang.org/x/text/unicode/norm"

	"distributed-counter/internal/http/respond"
)

// maxAnswer bounds a page as [lambdaSize] measures it. A Lambda may return 6 MiB, with headers.
const maxAnswer = 6_000_000

// maxUnread bounds the bytes of all pages that clients have requested and not yet read.
const maxUnread = 64 << 20

// turnTimeout is how long a request for the list waits for its turn.
const turnTimeout = 5 * time.Second

// Server answers GET /videos/metadata.
type Server struct {
	list atomic.Pointer[list]
	// Turns limits the requests that search the list or encode a page, so that likes keep half of the CPUs.
	Turns chan struct{}
	// unread limits the bytes of the pages that are being written, since slow clients keep them in memory.
	unread *semaphore.Weighted
}

// list is one version of the list. A request uses only one.
type list struct {
	catalog *Catalog
	first   func() page // the answer without parameters, built once
}

// page is one answer.
type page struct {
	body  *respond.Content
	own   int64 // bytes that this answer shares with no other
	total int   // matches on all pages
	next  int   // offset of the next page; 0 if there is none
}

// NewServer returns a Server of a catalog.
func NewServer(c *Catalog) *Server {
	s := &Server{Turns: make(chan struct{}, max(runtime.GOMAXPROCS(0)/2, 1)),
		unread: semaphore.NewWeighted(maxUnread)}
	s.replace(c)
	return s
}

// replace serves c from now on.
func (s *Server) replace(c *Catalog) {
	l := &list{catalog: c}
	l.first = sync.OnceValue(func() page {
		p := l.page(listQuery{limit: MaxPage})
		p.own = 0
		return p
	})
	s.list.Store(l)
}

// Has reports whether a video is in the list.
func (s *Server) Has(id []byte) bool {
	return len(s.list.Load().catalog.find([]string{string(id)})) > 0
}

// Serve answers a request, or returns a [respond.Error] for the caller to answer with.
func (s *Server) Serve(w http.ResponseWriter, r *http.Request) error {
	q, err := parseListQuery(r.URL.RawQuery)
	if err != nil {
		return respond.NewError(http.StatusBadRequest, err.Error())
	}
	p, ok := s.await(r.Context().Done(), q)
	if !ok || !s.unread.TryAcquire(p.own) {
		return respond.NewError(http.StatusTooManyRequests, "too many searches at once: try again in a second")
	}
	defer s.unread.Release(p.own)
	w.Header().Set("X-Total-Count", strconv.Itoa(p.total))
	if p.next > 0 {
		q.offset = p.next
		w.Header().Set("Link", fmt.Sprintf(`<?%s>; rel="next"`, q.encode()))
	}
	p.body.ServeHTTP(w, r)
	return nil
}

// await returns a page, or false if the request ends or runs out of patience before its turn.
func (s *Server) await(ended <-chan struct{}, q listQuery) (page, bool) {
	l := s.list.Load()
	switch {
	case q.ids != nil:
		return l.page(q), true
	case q.search == "" && q.offset == 0 && q.limit == MaxPage:
		return l.first(), true
	}
	select {
	case s.Turns <- struct{}{}:
		defer func() { <-s.Turns }()
		return l.page(q), true
	case <-ended:
	case <-time.After(turnTimeout):
	}
	return page{}, false
}

func (l *list) page(q listQuery) page {
	entries := l.catalog.entries
	if q.ids != nil {
		entries = l.catalog.find(q.ids)
	}
	total := len(entries)
	if q.search != "" {
		entries, total = search(entries, q)
	} else {
		entries = entries[min(q.offset, total):]
		entries = entries[:min(q.limit, len(entries))]
	}
	body, n := encodeEntries(entries)
	// no-cache: browsers keep the page, but revalidate it.
	p := page{body: respond.NewContent("application/json; charset=utf-8", "no-cache", body), total: total}
	p.own = int64(cap(body))
	if q.offset+n < total {
		p.next = q.offset + n
	}
	return p
}

// search returns the requested page of the entries whose id or title contains q.search, and the number of all.
func search(entries []entry, q listQuery) (found []entry, total int) {
	wanted, scratch := appendFolded(nil, q.search), []byte(nil)
	contains := func(s string) bool {
		scratch = appendFolded(scratch[:0], s)
		return len(wanted) > 0 && bytes.Contains(scratch, wanted) // a lone accent folds to nothing
	}
	for _, e := range entries {
		if v := e.video(); contains(v.Title) || contains(string(v.ID)) || contains(decoded(string(v.ID))) {
			if total >= q.offset && len(found) < q.limit {
				found = append(found, e)
			}
			total++
		}
	}
	return found, total
}

// decoded returns the text of an id that is a percent-encoded path, and otherwise "".
func decoded(id string) string {
	if !strings.Contains(id, "%") {
		return ""
	}
	text, _ := url.PathUnescape(id)
	return text
}

// plainForms has the characters that Unicode does not decompose, but that people type in a plain form.
var plainForms = map[rune]string{
	'‐': "-", '‑': "-", '–': "-", '—': "-",
	'ł': "l", 'ø': "o", 'đ': "d", 'ħ': "h", 'ß': "ss", 'æ': "ae", 'œ': "oe",
}

// punctuation is what a search ignores, as the page's own search does.
const punctuation = "'‘’‚ʼ´`′\"“”„«»″.…,;:!?()"

// folded has the form in which a search compares each character up to the end of Latin, Greek, Cyrillic and
// punctuation. Package x/text/search knows more rules, but collates, which a million titles would make slow.
var folded = sync.OnceValue(func() []string {
	isAccent := func(c rune) bool { return '\u0300' <= c && c <= '\u036f' }
	forms := make([]string, 0x2200)
	for i := range rune(len(forms)) {
		if isAccent(i) || strings.ContainsRune(punctuation, i) {
			continue
		}
		c, parts := i, norm.NFD.PropertiesString(string(i)).Decomposition()
		if last, _ := utf8.DecodeLastRune(parts); isAccent(last) {
			c, _ = utf8.DecodeRune(parts)
		}
		c = oneCase(c)
		forms[i] = cmp.Or(plainForms[c], string(c))
	}
	return forms
})

// oneCase returns a letter in lower case. The way through upper case also joins σ and ς.
func oneCase(c rune) rune { return unicode.ToLower(unicode.ToUpper(c)) }

// appendFolded appends a text in one letter case, without [punctuation] and the accents of Latin, Greek and Cyrillic.
func appendFolded(dst []byte, s string) []byte {
	forms := folded()
	for _, c := range s {
		switch {
		case 'A' <= c && c <= 'Z':
			dst = append(dst, byte(c-'A'+'a'))
		case 'a' <= c && c <= 'z', c < utf8.RuneSelf && forms[c] != "":
			dst = append(dst, byte(c))
		case int(c) < len(forms):
			dst = append(dst, forms[c]...)
		default:
			dst = utf8.AppendRune(dst, oneCase(c))
		}
	}
	return dst
}

// encodeEntries returns a JSON array of as many entries as fit into an answer, and their number.
func encodeEntries(entries []entry) (array []byte, n int) {
	var one bytes.Buffer
	enc := json.NewEncoder(&one)
	enc.SetEscapeHTML(false)
	array = []byte{'['}
	for size := 0; n < len(entries); n++ {
		one.Reset()
		_ = enc.Encode(entries[n].video()) // cannot fail: it writes strings to memory
		if size += lambdaSize(one.Bytes()); size > maxAnswer {
			break
		}
		array = append(append(array, bytes.TrimSpace(one.Bytes())...), ',')
	}
	return append(bytes.TrimSuffix(array, []byte(",")), ']'), n
}

// lambdaSize returns the size of JSON within a Lambda's answer, where it is quoted once more.
func lambdaSize(text []byte) int {
	size := len(text)
	for _, b := range text {
		switch b {
		case '"', '\\':
			size++
		case '<', '>', '&':
			size += len(`\u003c`) - 1
		}
	}
	return size
}

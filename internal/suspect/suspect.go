// Package suspect finds ingestion records that are counted, but probably not as their producer meant.
//
// Such records are reported, and never corrected: a recount of a topic must give the same counts in every version.
package suspect

import (
	"bytes"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/likes"
)

// Kind is a mistake of a producer.
type Kind struct {
	Name   string // labels the metric and the log line
	What   string // completes "likes have …"
	Remedy string
	// Certain is false if a client of the API can cause such a record, and so may mean it.
	Certain bool
}

// The kinds of mistakes.
var (
	HeaderName = &Kind{
		Name:    "header_name",
		What:    "a misspelled header, which is ignored, so that a repeat counts again, or a count is taken as 1",
		Remedy:  "name the headers exactly " + likes.KeyHeader + " and " + likes.CountHeader + ", in lower case",
		Certain: true,
	}
	QuotedKey = &Kind{
		Name:   "quoted_key",
		What:   "an idempotency key in quotes, which differs from the same key sent over HTTP",
		Remedy: "write the key without quotes",
	}
	Invisible = &Kind{
		Name:   "invisible",
		What:   "an id that begins or ends with an invisible character, such as a byte order mark, and so count for another video",
		Remedy: "remove the character; save files of ids as UTF-8 without a byte order mark",
	}
	Space = &Kind{
		Name:   "space",
		What:   "an id that begins or ends with a space, and so count for another video",
		Remedy: "trim the id",
	}
	JSON = &Kind{
		Name:   "json",
		What:   "JSON as their value, and so count for a video with that whole text as its id",
		Remedy: "write the id alone as the value, with a serializer for strings",
	}
	Quoted = &Kind{
		Name:   "quoted",
		What:   "an id in quotes, and so count for another video",
		Remedy: "write the id without quotes, with a serializer for strings",
	}

	// Kinds lists all kinds.
	Kinds = []*Kind{HeaderName, QuotedKey, Invisible, Space, JSON, Quoted}
)

// edge holds the bytes with which a suspect id may begin or end.
var edge = func() (is [256]bool) {
	for b := range is {
		is[b] = b >= utf8.RuneSelf || strings.IndexByte(` "'{[`, byte(b)) >= 0
	}
	return is
}()

// Possible reports whether [Check] may find something in a like. It is inlined, and reads two bytes of a plain like.
// The record's value must not be empty.
func Possible(rec *kgo.Record) bool {
	return edge[rec.Value[0]] || edge[rec.Value[len(rec.Value)-1]] || len(rec.Headers) > 0
}

// Check returns the mistake in a like, and the text that has it: the id, a header's name, or the idempotency key.
// The kind is nil if there is none. Of several mistakes, Check returns one, and prefers a certain one.
// It allocates nothing for a like without a mistake.
func Check(rec *kgo.Record) (*Kind, string) {
	var key []byte
	for _, h := range rec.Headers {
		switch h.Key {
		case likes.KeyHeader:
			key = h.Value
		case likes.CountHeader:
		default:
			// Beside the real header, a similar one is the producer's own business.
			meant := meantHeader(h.Key)
			if meant != "" && !slices.ContainsFunc(rec.Headers, func(h kgo.RecordHeader) bool { return h.Key == meant }) {
				return HeaderName, h.Key
			}
		}
	}
	if kind := checkID(rec.Value); kind != nil {
		return kind, string(rec.Value)
	}
	if enclosed(key, `"`, `"`) {
		return QuotedKey, string(key)
	}
	return nil, ""
}

// meantHeader returns the header whose name has the same letters as name, in either case, or "" if there is none.
func meantHeader(name string) string {
	const longest = "xidempotencykey"
	letters := make([]byte, 0, len(longest))
	for i := range len(name) {
		switch b := name[i] | ('a' - 'A'); {
		case b >= 'a' && b <= 'z' && len(letters) < len(longest):
			letters = append(letters, b)
		case b >= 'a' && b <= 'z', name[i] >= '0' && name[i] <= '9':
			return ""
		}
	}
	switch string(letters) {
	case "idempotencykey", longest:
		return likes.KeyHeader
	case "count":
		return likes.CountHeader
	}
	return ""
}

func checkID(id []byte) *Kind {
	if len(id) == 0 || !edge[id[0]] && !edge[id[len(id)-1]] {
		return nil
	}
	first, _ := utf8.DecodeRune(id)
	last, _ := utf8.DecodeLastRune(id)
	item := bytes.TrimSuffix(id, []byte(",")) // a line of a JSON array
	switch {
	case invisible(first) || invisible(last):
		return Invisible
	case unicode.IsSpace(first) || unicode.IsSpace(last):
		return Space
	case (first == '{' || first == '[') && bytes.IndexAny(bytes.TrimLeft(id, "{[ "), `"'`) == 0:
		return JSON // but not {93f98662-…} or [live] cats
	case enclosed(item, `"`, `"`), enclosed(item, "'", "'"), enclosed(item, "“", "”"),
		enclosed(item, "b'", "'"): // Python's str of bytes
		return Quoted
	}
	return nil
}

// invisible reports whether r is a byte order mark, a space without width, or a mark of the writing direction.
// Joiners and tags are not among these, since words and emoji end with them.
func invisible(r rune) bool {
	return r == '\ufeff' || r == '\u200b' || r == '\u2060' || r >= '\u200e' && r <= '\u200f' ||
		r >= '\u202a' && r <= '\u202e' || r >= '\u2066' && r <= '\u2069'
}

func enclosed(text []byte, left, right string) bool {
	return len(text) >= len(left)+len(right) &&
		string(text[:len(left)]) == left && string(text[len(text)-len(right):]) == right
}

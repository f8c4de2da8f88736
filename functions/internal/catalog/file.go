package catalog

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"runtime/debug"
	"strings"

	"distributed-counter/functions/internal/rawjson"
	"distributed-counter/internal/text"
	"distributed-counter/likes"
)

// maxEntry is the greatest length of one entry in a file, in bytes, with the members that are ignored.
const maxEntry = 4 << 20

const listForm = `expected [{"unique_identifier":"…","title":"…"}]`

// Read reads a list of videos from a JSON file, one entry at a time. An error names its line. Thumbnails and links
// that are not allowed are left out, broken characters become U+FFFD, and the last value of a repeated member counts.
// These cause a warning in log, which may be nil, and so does a list that is too long for the memory limit.
func Read(path string, log *slog.Logger) (*Catalog, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, fmt.Errorf("open list of videos: %w", err)
	}
	defer f.Close()
	r := listReader{line: 1}
	r.src = bufio.NewReader(text.NewLenientReader(f, r.flaws.add))
	c, err := r.read()
	if err != nil {
		return nil, fmt.Errorf("list of videos %s: %w", path, err)
	}
	if r.leftOut.count > 0 && log != nil {
		log.Warn("thumbnails or links in the list of videos are left out",
			"file", path, "count", r.leftOut.count, "err", r.leftOut.first)
	}
	if r.flaws.count > 0 && log != nil {
		log.Warn("ids or titles in the list of videos may not be read as they were meant",
			"file", path, "count", r.flaws.count, "err", r.flaws.first)
	}
	if log != nil {
		c.warnOfMemory(log, debug.SetMemoryLimit(-1))
	}
	return c, nil
}

// tally counts faults that do not stop the reading, and keeps the first as an example.
type tally struct {
	count int
	first error
}

func (t *tally) add(err error) {
	if t.count++; t.count == 1 {
		t.first = err
	}
}

// listReader reads a list of videos.
type listReader struct {
	src   *bufio.Reader
	line  int     // of the next byte
	lines []int32 // where each entry begins
	entry []byte  // the text of the current entry

	leftOut tally // thumbnails and links
	flaws   tally // broken characters and repeated members
}

// here adds the current entry's name to an error.
func (r *listReader) here(err error) error { return fmt.Errorf("%s: %w", r.name(len(r.lines)-1), err) }

func (r *listReader) name(i int) string { return fmt.Sprintf("video %d (line %d)", i+1, r.lines[i]) }

func (r *listReader) read() (*Catalog, error) {
	c := &Catalog{}
	if err := r.expect("[", listForm+", a JSON array"); err != nil {
		return nil, err
	}
	for end := byte(','); end == ','; {
		var err error
		if end, err = r.nextEntry(); err != nil {
			return nil, err
		}
		if len(r.entry) == 0 {
			break
		}
		v, err := r.parseVideo()
		if err == nil {
			err = c.add(v)
		}
		if err != nil {
			return nil, fmt.Errorf("%s: %w", r.name(c.Len()), err)
		}
	}
	if err := r.expect("", "the list has ended, but more text follows"); err != nil {
		return nil, err
	}
	return c, c.index(r.name)
}

// skipSpace skips white space, and returns the next byte without consuming it. At the end, it returns "".
func (r *listReader) skipSpace() (string, error) {
	for {
		b, err := r.src.ReadByte()
		switch {
		case errors.Is(err, io.EOF):
			return "", nil
		case err != nil:
			return "", err
		case b == '\n':
			r.line++
		case strings.IndexByte(rawjson.Space, b) < 0:
			return string([]byte{b}), r.src.UnreadByte()
		}
	}
}

// expect consumes white space and then want, which is one byte, or "" for the end.
func (r *listReader) expect(want, otherwise string) error {
	next, err := r.skipSpace()
	if err != nil {
		return err
	}
	if next != want {
		found, _ := r.src.Peek(80) // fewer bytes will do
		return fmt.Errorf("line %d: %s; found %.20q", r.line, otherwise, found)
	}
	_, err = r.src.Discard(len(want))
	return err
}

// nextEntry reads valid JSON into r.entry, and returns the comma or bracket after it. r.entry is empty only if
// the list is.
func (r *listReader) nextEntry() (end byte, err error) {
	if _, err := r.skipSpace(); err != nil {
		return 0, err
	}
	first := r.line
	r.lines = append(r.lines, int32(first))
	end, err = r.scanEntry()
	switch {
	case err != nil && !errors.Is(err, io.EOF):
		return 0, err
	case len(r.entry) == 0 && end == ']' && len(r.lines) == 1:
		return end, nil
	case len(r.entry) == 0 && end != 0:
		return 0, fmt.Errorf("line %d: no video before %q: remove the extra comma", first, end)
	case end != 0 && json.Valid(r.entry):
		return end, nil
	case end != 0:
		return 0, rawjson.SyntaxError(append(r.entry, end), first)
	}
	// A missing quote or brace makes an entry swallow those after it, so look for that first.
	if bad := rawjson.SyntaxError(r.entry, first); bad != nil && !errors.Is(bad, rawjson.ErrEndsEarly) {
		return 0, bad
	}
	if err != nil {
		return 0, fmt.Errorf("line %d: the file ends before the list's closing ]", r.line)
	}
	return 0, fmt.Errorf("%s is longer than %d bytes", r.name(len(r.lines)-1), maxEntry)
}

// scanEntry reads r.entry up to a comma or bracket of the list itself, which it returns. It returns 0 if the entry
// is too long.
func (r *listReader) scanEntry() (end byte, err error) {
	r.entry = r.entry[:0]
	for depth, quoted, escaped := 0, false, false; len(r.entry) <= maxEntry; {
		b, err := r.src.ReadByte()
		switch {
		case err != nil:
			return 0, err
		case b == '\n':
			r.line++
		case escaped:
			escaped = false
		case b == '"':
			quoted = !quoted
		case quoted:
			escaped = b == '\\'
		case depth <= 0 && (b == ',' || b == ']'):
			return b, nil
		case b == '{' || b == '[':
			depth++
		case b == '}' || b == ']':
			depth--
		}
		r.entry = append(r.entry, b)
	}
	return 0, nil
}

// listMember holds what an entry has under one name, in any letter case.
type listMember struct {
	name     string
	value    []byte // the last, as JSON; nil if the member is missing or null
	conflict bool   // whether there are several values
}

// ambiguity returns an error if the member has several values.
func (m listMember) ambiguity() error {
	if !m.conflict {
		return nil
	}
	return fmt.Errorf("%q appears twice with different values, perhaps in another letter case: keep one", m.name)
}

func (m listMember) parse(parser func([]byte) ([]byte, error)) (string, error) {
	if m.value == nil {
		return "", nil
	}
	value, err := parser(m.value)
	if err != nil {
		return "", fmt.Errorf("%q: %w", m.name, err)
	}
	return string(value), nil
}

// parseVideo parses r.entry.
func (r *listReader) parseVideo() (Video, error) {
	if rawjson.ReplaceHalves(r.entry) {
		r.flaws.add(r.here(errors.New("a text has half of a character, as if it was cut within an emoji: remove it")))
	}
	id, short := listMember{name: "unique_identifier"}, listMember{name: "id"}
	title, thumbnail, link := listMember{name: "title"}, listMember{name: "thumbnail"}, listMember{name: "link"}
	err := rawjson.AllMembers(r.entry, func(name, value []byte) error {
		for _, m := range []*listMember{&id, &short, &title, &thumbnail, &link} {
			if bytes.EqualFold(name, []byte(m.name)) && string(value) != "null" {
				m.conflict = m.conflict || m.value != nil && !bytes.Equal(m.value, value)
				m.value = value
			}
		}
		return nil
	})
	if err != nil {
		return Video{}, fmt.Errorf("%w: %s", err, listForm)
	}
	if id.value == nil { // beside "unique_identifier", "id" may be the number of a database's row
		id = short
	}
	if id.value == nil {
		return Video{}, errors.New(`"unique_identifier" (or "id") is missing`)
	}
	if err := cmp.Or(id.ambiguity(), title.ambiguity()); err != nil {
		r.flaws.add(r.here(err))
	}
	video, err := id.parse(rawjson.StringOrInteger)
	if err != nil {
		return Video{}, err
	}
	v := Video{ID: likes.VideoID(video), Thumbnail: r.parseURL(thumbnail), Link: r.parseURL(link)}
	v.Title, err = title.parse(rawjson.StringOrInteger)
	return v, err
}

// parseURL returns a thumbnail or a link, or "" if it must be left out.
func (r *listReader) parseURL(m listMember) string {
	value, err := m.parse(rawjson.String)
	value = strings.TrimSpace(value)
	if err = cmp.Or(m.ambiguity(), err, checkURL(m.name, value)); err == nil {
		return value
	}
	r.leftOut.add(r.here(err))
	return ""
}

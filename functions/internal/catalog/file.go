package catalog

import (
	"bytes"
	"cmp"
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"runtime/debug"
	"slices"
	"strings"

	"distributed-counter/internal/rawjson"
	"distributed-counter/internal/text"
	"distributed-counter/likes"
)

// maxEntry is the greatest length of one entry in a file, in bytes, with the members that are ignored.
const maxEntry = 4 << 20

var errLongEntry = fmt.Errorf("is longer than %d bytes", maxEntry)

const listForm = `expected [{"unique_identifier":"…","title":"…"}]`

// Read reads a list of videos from a JSON file, one entry at a time. An error names its line. Titles, thumbnails
// and links that are not allowed are left out, broken characters become U+FFFD, and the last value of a repeated member
// counts. These cause a warning in log, and so does a list that is too long for the memory limit.
func Read(path string, log *slog.Logger) (*Catalog, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, fmt.Errorf("open list of videos: %w", err)
	}
	defer f.Close()
	var r listReader
	r.source.Reader = text.NewLenientReader(f, r.flaws.add)
	r.decoder = jsontext.NewDecoder(&r.source, rawjson.Options()...)
	c, err := r.read()
	if err != nil {
		return nil, fmt.Errorf("list of videos %s: %w", path, err)
	}
	if r.leftOut.count > 0 {
		log.Warn("titles, thumbnails or links in the list of videos are left out",
			"file", path, "count", r.leftOut.count, "err", r.leftOut.first)
	}
	if r.flaws.count > 0 {
		log.Warn("ids or titles in the list of videos may not be read as they were meant",
			"file", path, "count", r.flaws.count, "err", r.flaws.first)
	}
	if !r.titled {
		log.Warn(`no entry in the list of videos has a member "title", so the page shows their ids`, "file", path)
	}
	c.warnOfMemory(log, debug.SetMemoryLimit(-1))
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

// source counts the lines that the decoder takes, and keeps it from holding a whole file as one entry.
type source struct {
	io.Reader
	lineEnds int
	pending  int // bytes since the last entry
}

func (s *source) Read(p []byte) (int, error) {
	if s.pending > maxEntry {
		return 0, errLongEntry
	}
	n, err := s.Reader.Read(p)
	s.lineEnds += lineEnds(p[:n])
	s.pending += n
	return n, err
}

func lineEnds(text []byte) int { return bytes.Count(text, []byte("\n")) }

// listReader reads a list of videos.
type listReader struct {
	source  source
	decoder *jsontext.Decoder
	lines   []int32 // where each entry begins
	entry   []byte  // the text of the current entry

	leftOut tally // titles, thumbnails and links
	flaws   tally // broken characters and repeated members
	titled  bool  // some entry has a title
}

// here adds the current entry's name to an error.
func (r *listReader) here(err error) error { return fmt.Errorf("%s: %w", r.name(len(r.lines)-1), err) }

func (r *listReader) name(i int) string { return fmt.Sprintf("video %d (line %d)", i+1, r.lines[i]) }

// line returns the line on which the decoder's last token has ended.
func (r *listReader) line() int { return 1 + r.source.lineEnds - lineEnds(r.decoder.UnreadBuffer()) }

func (r *listReader) read() (*Catalog, error) {
	c, d := &Catalog{}, r.decoder
	if d.PeekKind() != '[' {
		return nil, r.found(listForm + ", a JSON array")
	}
	_, _ = d.ReadToken() // the bracket
	for d.PeekKind() != ']' {
		entry, err := d.ReadValue()
		if len(entry) > maxEntry {
			err = errLongEntry
		}
		if err != nil {
			return nil, r.explain(err)
		}
		r.entry = append(r.entry[:0], entry...)
		r.lines = append(r.lines, int32(r.line()-lineEnds(entry)))
		r.source.pending = 0
		v, err := r.parseVideo()
		if err == nil {
			err = c.add(v)
		}
		if err != nil {
			return nil, r.here(err)
		}
	}
	if _, err := d.ReadToken(); err != nil {
		return nil, r.explain(err)
	}
	d.PeekKind() // reads on to the next token, if there is one
	if len(bytes.Trim(d.UnreadBuffer(), rawjson.Space)) > 0 {
		return nil, r.found("the list has ended, but more text follows")
	}
	if _, err := d.ReadToken(); !errors.Is(err, io.EOF) {
		return nil, r.explain(err)
	}
	return c, c.index(r.name)
}

// found returns an error that shows the text at which the decoder stands.
func (r *listReader) found(problem string) error {
	const shown = 80 // bytes
	more, err := io.ReadAll(io.LimitReader(&r.source, shown))
	rest := bytes.TrimLeft(slices.Concat(r.decoder.UnreadBuffer(), more), rawjson.Space)
	if err != nil {
		return err
	}
	return fmt.Errorf("line %d: %s; found %.20q", 1+r.source.lineEnds-lineEnds(rest), problem, rest)
}

// explain turns an error of the decoder into one with a line.
func (r *listReader) explain(err error) error {
	syntax, isSyntax := errors.AsType[*jsontext.SyntacticError](err)
	switch {
	case errors.Is(err, errLongEntry):
		return fmt.Errorf("video %d (near line %d) %w", len(r.lines)+1, r.line(), errLongEntry)
	case errors.Is(err, io.ErrUnexpectedEOF):
		return fmt.Errorf("line %d: the file ends before the list's closing ]", 1+r.source.lineEnds)
	case !isSyntax:
		return err
	}
	at := len(r.entry) + int(syntax.ByteOffset-r.decoder.InputOffset())
	return rawjson.Unexpected(slices.Concat(r.entry, r.decoder.UnreadBuffer()), at, r.line()-lineEnds(r.entry))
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

// parse returns the text of a member, or "" if it is missing.
func (r *listReader) parse(m listMember, parser func([]byte) ([]byte, error)) (string, error) {
	if m.value == nil {
		return "", nil
	}
	value, err := parser(m.value)
	if errors.Is(err, rawjson.ErrHalf) {
		r.flaws.add(r.here(errors.New("a text has half of a character, as if it was cut within an emoji: remove it")))
	} else if err != nil {
		return "", fmt.Errorf("%q: %w", m.name, err)
	}
	return string(value), nil
}

// parseVideo parses r.entry.
func (r *listReader) parseVideo() (Video, error) {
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
	video, err := r.parse(id, rawjson.StringOrInteger)
	if err != nil {
		return Video{}, err
	}
	v := Video{ID: likes.VideoID(video), Thumbnail: r.parseURL(thumbnail), Link: r.parseURL(link)}
	r.titled = r.titled || title.value != nil
	if v.Title, err = r.parse(title, rawjson.StringOrInteger); err != nil {
		r.leftOut.add(r.here(err))
	}
	return v, nil
}

// parseURL returns a thumbnail or a link, or "" if it must be left out.
func (r *listReader) parseURL(m listMember) string {
	value, err := r.parse(m, rawjson.String)
	value = strings.TrimSpace(value)
	if err = cmp.Or(m.ambiguity(), err, checkURL(m.name, value)); err == nil {
		return value
	}
	r.leftOut.add(r.here(err))
	return ""
}

package likes

import (
	"bytes"
	"strings"
	"time"
	"unicode/utf8"
)

// Decoder parses the JSON of records. It returns the same results as [ParseFinal] and
// [ParseRunningCounts], in a fraction of the time. It expects the form that an [Encoder] writes,
// and calls those two functions for records in any other form. A Decoder caches the timestamps that it
// parsed most recently, so that the bounds of a window are parsed once for all of its records.
// The zero value is ready to use. It is not safe for concurrent use.
type Decoder struct {
	windows [len(Windows)]struct{ start, end stamp }
	asOf    stamp
	running [len(Windows)]opening
}

// opening is the text of a window in running counts, up to its count. Nearly every record has the same as the one
// before, and one comparison is much faster than one for each part.
type opening struct {
	text       [maxOpening]byte
	n          int // length of text; 0 if nothing is cached
	start, end time.Time
}

const maxOpening = len(`,"windows":{"10min":{"start":"","end":"","count":`) + 2*len(time.RFC3339Nano)

// Final parses a record of an aggregations topic. It allocates only the video id, unless it
// leaves the record to [ParseFinal].
func (d *Decoder) Final(value []byte) (Final, error) {
	s := scanner{rest: value}
	s.skip(`{"type":"`)
	i := s.window()
	f, bounds := Final{Type: Windows[i].Name}, &d.windows[i]
	s.skip(`","video_uid":"`)
	f.Video = s.video()
	s.skip(`,"count":`)
	f.Count = s.unsigned()
	s.skip(`,"window_start":"`)
	f.Start = s.time(&bounds.start)
	s.skip(`,"window_end":"`)
	f.End = s.time(&bounds.end)
	s.skip(`,"late":`)
	f.Late = s.unsigned()
	s.skip(`,"total":`)
	f.Total = s.signed()
	f.Unlikes = s.optional(`,"unlikes":`)
	s.skip(`}`)
	if s.other || len(s.rest) > 0 {
		return ParseFinal(value)
	}
	return f, nil
}

// RunningCounts parses a record of the running-counts topic. It allocates only the video id,
// unless it leaves the record to [ParseRunningCounts].
func (d *Decoder) RunningCounts(value []byte) (RunningCounts, error) {
	var l RunningCounts
	s := scanner{rest: value}
	s.skip(`{"video_uid":"`)
	l.Video = s.video()
	s.skip(`,"total":`)
	l.Total = s.signed()
	for i := range Windows {
		o := &d.running[i]
		if o.n > 0 && bytes.HasPrefix(s.rest, o.text[:o.n]) {
			s.rest = s.rest[o.n:]
		} else {
			d.parseOpening(&s, i)
		}
		w := &l.Windows[i]
		w.Start, w.End = o.start, o.end
		w.Count = s.unsigned()
		if len(s.rest) > 0 && s.rest[0] == ',' {
			w.Late = s.optional(`,"late":`)
			w.Unlikes = s.optional(`,"unlikes":`)
		}
		s.skip(`}`)
	}
	s.skip(`},"as_of":"`)
	l.AsOf = s.time(&d.asOf)
	s.skip(`}`)
	if s.other || len(s.rest) > 0 {
		return ParseRunningCounts(value)
	}
	return l, nil
}

// parseOpening parses the opening of a window, and caches it if it has the expected form.
func (d *Decoder) parseOpening(s *scanner, window int) {
	o, bounds, from := &d.running[window], &d.windows[window], s.rest
	if window == 0 {
		s.skip(`,"windows":{"`)
	} else {
		s.skip(`,"`)
	}
	s.skip(Windows[window].Name)
	s.skip(`":{"start":"`)
	o.start = s.time(&bounds.start)
	s.skip(`,"end":"`)
	o.end = s.time(&bounds.end)
	s.skip(`,"count":`)
	o.n = 0
	if !s.other {
		o.n = copy(o.text[:], from[:len(from)-len(s.rest)])
	}
}

// scanner reads a record from its beginning. As soon as the record differs from what an Encoder
// writes, s.other becomes true. From then on, the results of all methods mean nothing.
type scanner struct {
	rest  []byte
	other bool
}

// next reports whether the unread bytes begin with the given text, and if so, skips that text.
func (s *scanner) next(text string) bool {
	if len(s.rest) < len(text) || string(s.rest[:len(text)]) != text {
		return false
	}
	s.rest = s.rest[len(text):]
	return true
}

// skip skips the given text. If the unread bytes do not begin with it, skip sets s.other.
func (s *scanner) skip(text string) {
	if !s.next(text) {
		s.rest, s.other = nil, true
	}
}

// window skips the name of a window, and returns its index.
func (s *scanner) window() int {
	for i := range Windows {
		if s.next(Windows[i].Name) {
			return i
		}
	}
	s.other = true
	return 0
}

// text skips the rest of a JSON string, and returns the skipped bytes without the closing quote.
func (s *scanner) text() []byte {
	end := bytes.IndexByte(s.rest, '"')
	if end < 0 {
		s.rest, s.other = nil, true
		return nil
	}
	text := s.rest[:end]
	s.rest = s.rest[end+1:]
	return text
}

func (s *scanner) video() VideoID {
	id := string(s.text())
	if plain(id) < len(id) { // leave it to encoding/json to decode escapes and to replace invalid UTF-8
		escaped := func(r rune) bool { return r < ' ' || r == '\\' }
		s.other = s.other || !utf8.ValidString(id) || strings.ContainsFunc(id, escaped)
	}
	return VideoID(id)
}

func (s *scanner) time(last *stamp) time.Time {
	// In nearly every record, this time equals the cached time from the previous record. So compare with the
	// cached text first, which is faster than searching for the closing quote.
	if n := last.n; n > 0 && len(s.rest) > n && s.rest[n] == '"' && string(s.rest[:n]) == string(last.text[:n]) {
		s.rest = s.rest[n+1:]
		return last.at
	}
	t, ok := last.parse(s.text())
	s.other = s.other || !ok
	return t
}

// maxDigits is the greatest number of digits that always fits into an int64.
const maxDigits = 18

func (s *scanner) unsigned() uint64 {
	number, digits := uint64(0), 0
	for digits < len(s.rest) && s.rest[digits]-'0' <= 9 {
		number = 10*number + uint64(s.rest[digits]-'0')
		digits++
	}
	if digits == 0 || digits > maxDigits || digits > 1 && s.rest[0] == '0' {
		s.other = true
	}
	s.rest = s.rest[digits:]
	return number
}

func (s *scanner) signed() int64 {
	if s.next("-") {
		return -int64(s.unsigned())
	}
	return int64(s.unsigned())
}

// optional returns the value of a member that is left out if it is 0.
func (s *scanner) optional(member string) uint64 {
	if !s.next(member) {
		return 0
	}
	return s.unsigned()
}

// parse returns the time that the given text stands for, and caches it. It reports
// whether the text is a valid time that fits into the cache.
func (s *stamp) parse(text []byte) (time.Time, bool) {
	var t time.Time
	if len(text) > len(s.text) || t.UnmarshalText(text) != nil {
		return t, false
	}
	s.at, s.n = t, copy(s.text[:], text)
	return t, true
}

package likes

import (
	"encoding/binary"
	"strconv"
	"time"
	"unicode/utf8"
)

// Encoder appends the JSON of records to a buffer, like [Final.Append] and [RunningCounts.Append].
// It caches the text of the timestamps that it wrote last, so that the bounds of a window are formatted
// once for all of its records. The zero value is ready to use. It is not safe for concurrent use.
type Encoder struct {
	windows [len(Windows)]struct{ start, end stamp }
	asOf    stamp
	running [len(Windows)]opening
}

// stamp is a time and its text.
type stamp struct {
	at   time.Time
	text [len(time.RFC3339Nano)]byte
	n    int // length of text; 0 if nothing is cached
}

func (s *stamp) append(dst []byte, t time.Time) []byte {
	if s.n == 0 || s.at != t {
		text := t.UTC().AppendFormat(s.text[:0], time.RFC3339Nano)
		if len(text) > len(s.text) { // too long to cache: the year has ten digits or more
			s.n = 0
			return append(dst, text...)
		}
		s.at, s.n = t, len(text)
	}
	return append(dst, s.text[:s.n]...)
}

// Final appends a final count to dst. It allocates nothing if dst has room.
func (e *Encoder) Final(dst []byte, f *Final) []byte {
	bounds := &e.windows[0]
	for i := range Windows {
		if Windows[i].Name == f.Type {
			bounds = &e.windows[i]
		}
	}
	dst = append(dst, `{"type":"`...)
	dst = append(dst, f.Type...)
	dst = append(dst, `","video_uid":`...)
	dst = appendString(dst, string(f.Video))
	dst = append(dst, `,"count":`...)
	dst = strconv.AppendUint(dst, f.Count, 10)
	dst = append(dst, `,"window_start":"`...)
	dst = bounds.start.append(dst, f.Start)
	dst = append(dst, `","window_end":"`...)
	dst = bounds.end.append(dst, f.End)
	dst = append(dst, `","late":`...)
	dst = strconv.AppendUint(dst, f.Late, 10)
	dst = append(dst, `,"total":`...)
	dst = strconv.AppendInt(dst, f.Total, 10)
	return append(appendUnlikes(dst, f.Unlikes), '}')
}

// RunningCounts appends a record of running counts to dst. It allocates nothing
// if dst has room.
func (e *Encoder) RunningCounts(dst []byte, l *RunningCounts) []byte {
	dst = append(dst, `{"video_uid":`...)
	dst = appendString(dst, string(l.Video))
	dst = append(dst, `,"total":`...)
	dst = strconv.AppendInt(dst, l.Total, 10)
	for i := range Windows {
		dst = e.appendOpening(dst, i, &l.Windows[i])
		dst = strconv.AppendUint(dst, l.Windows[i].Count, 10)
		if late := l.Windows[i].Late; late > 0 {
			dst = strconv.AppendUint(append(dst, `,"late":`...), late, 10)
		}
		dst = append(appendUnlikes(dst, l.Windows[i].Unlikes), '}')
	}
	dst = append(dst, `},"as_of":"`...)
	dst = e.asOf.append(dst, l.AsOf)
	return append(dst, `"}`...)
}

// appendOpening appends the [opening] of a window.
func (e *Encoder) appendOpening(dst []byte, window int, w *WindowCount) []byte {
	o := &e.running[window]
	if o.n > 0 && o.start == w.Start && o.end == w.End {
		return append(dst, o.text[:o.n]...)
	}
	from := len(dst)
	if window == 0 {
		dst = append(dst, `,"windows":{"`...)
	} else {
		dst = append(dst, `,"`...)
	}
	dst = append(dst, Windows[window].Name...)
	dst = append(dst, `":{"start":"`...)
	dst = e.windows[window].start.append(dst, w.Start)
	dst = append(dst, `","end":"`...)
	dst = e.windows[window].end.append(dst, w.End)
	dst = append(dst, `","count":`...)
	if text := dst[from:]; len(text) <= len(o.text) {
		o.start, o.end, o.n = w.Start, w.End, copy(o.text[:], text)
	}
	return dst
}

// appendUnlikes appends the member "unlikes" with the value n, unless n is 0.
func appendUnlikes(dst []byte, n uint64) []byte {
	if n == 0 {
		return dst
	}
	return strconv.AppendUint(append(dst, `,"unlikes":`...), n, 10)
}

// appendString appends a JSON string. Ids are valid UTF-8 without control
// characters, so only quotes and backslashes need escaping. Control characters and
// invalid UTF-8 are handled nevertheless, so that no value can make the JSON invalid.
func appendString(dst []byte, s string) []byte {
	dst = append(dst, '"')
	for i := 0; i < len(s); {
		// Nearly every id needs no escaping at all: copy it in one step.
		n := plain(s[i:])
		dst = append(dst, s[i:i+n]...)
		if i += n; i == len(s) {
			break
		}
		switch b := s[i]; {
		case b == '"' || b == '\\':
			dst = append(dst, '\\', b)
			i++
		case b < ' ':
			const hex = "0123456789abcdef"
			dst = append(dst, '\\', 'u', '0', '0', hex[b>>4], hex[b&15])
			i++
		default:
			r, n := utf8.DecodeRuneInString(s[i:])
			dst = utf8.AppendRune(dst, r)
			i += n
		}
	}
	return append(dst, '"')
}

// plain returns the length of the longest prefix of s that has only ASCII characters
// and needs no escaping in a JSON string.
func plain(s string) int {
	const ones = 0x0101010101010101
	n := 0
	for ; n+8 <= len(s); n += 8 { // eight bytes at a time, until one of them is not plain
		b := binary.LittleEndian.Uint64([]byte(s[n : n+8]))
		if (b|(b-' '*ones)|((b^'"'*ones)-ones)|((b^'\\'*ones)-ones))&(0x80*ones) != 0 {
			break
		}
	}
	for ; n < len(s); n++ {
		if b := s[n]; b < ' ' || b >= utf8.RuneSelf || b == '"' || b == '\\' {
			break
		}
	}
	return n
}

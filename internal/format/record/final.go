package record

import (
	"bytes"
	"time"
	"unicode/utf8"
)

// parseUsual parses a final count in the exact form that processors write: JSON with the
// members in a fixed order, and without spaces or escapes. It returns false for any other
// text. This fast path exists because most records that an audit reads are final counts,
// and encoding/json takes several times as long to parse them.
func parseUsual(value []byte) (f Final, usual bool) {
	r := rest{value, true}
	f.Type = string(r.quoted(`{"type":"`))
	f.Video = string(r.quoted(`,"video_uid":"`))
	f.Count = r.unsigned(`,"count":`)
	f.Start = r.time(`,"window_start":"`)
	f.End = r.time(`,"window_end":"`)
	f.Late = r.unsigned(`,"late":`)
	f.Total = r.signed(`,"total":`)
	if unlikes := `,"unlikes":`; bytes.HasPrefix(r.left, []byte(unlikes)) {
		f.Unlikes = r.unsigned(unlikes)
	}
	return f, r.usual && string(r.left) == "}"
}

// rest is the part of a text that is not parsed yet. Each method skips a given prefix,
// and then parses the value that follows, if any.
type rest struct {
	left  []byte
	usual bool // true while the text has the form that processors write
}

func (r *rest) skip(prefix string) {
	left, found := bytes.CutPrefix(r.left, []byte(prefix))
	r.left, r.usual = left, r.usual && found
}

// quoted returns the bytes up to the next quotation mark.
func (r *rest) quoted(prefix string) []byte {
	r.skip(prefix)
	for i, c := range r.left {
		if c == '"' {
			text := r.left[:i]
			r.left, r.usual = r.left[i+1:], r.usual && utf8.Valid(text)
			return text
		}
		if c < ' ' || c == '\\' {
			break
		}
	}
	r.usual = false
	return nil
}

func (r *rest) time(prefix string) (t time.Time) {
	err := t.UnmarshalText(r.quoted(prefix)) // encoding/json parses times this way, and parseUsual must agree with it
	r.usual = r.usual && err == nil
	return t
}

func (r *rest) signed(prefix string) int64 {
	r.skip(prefix)
	left, negative := bytes.CutPrefix(r.left, []byte{'-'})
	r.left = left
	n := int64(r.unsigned(""))
	if negative {
		return -n
	}
	return n
}

func (r *rest) unsigned(prefix string) (n uint64) {
	r.skip(prefix)
	digits := 0
	for digits < len(r.left) && '0' <= r.left[digits] && r.left[digits] <= '9' {
		n = 10*n + uint64(r.left[digits]-'0')
		digits++
	}
	const most = 18 // a longer number might not fit into n
	// JSON allows no zero before other digits.
	r.usual = r.usual && 0 < digits && digits <= most && (digits == 1 || r.left[0] != '0')
	r.left = r.left[digits:]
	return n
}

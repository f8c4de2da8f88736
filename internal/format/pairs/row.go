package pairs

import (
	"bytes"
	"cmp"
	"errors"
	"strconv"
	"strings"

	"distributed-counter/likes"
)

// Row is a record of the topic of likes: a pair or, without a video, a viewer's tally.
//
// The key is the viewer, a tab, and the video. The value of a pair is At in decimal, that of a tally is At, Pairs
// and Used with spaces between them, and a row that does not exist is a tombstone. Other keys begin with a zero byte.
type Row struct {
	Viewer, Video string
	Exists        bool
	Windowed      bool  // not stored: an operator's removal of the pair counts in windows, and so does its return
	At            int64 // in Unix milliseconds: when the video was liked, or the start of the tally's hour
	Pairs         int32 // in a tally: how many videos the viewer likes
	Used          int32 // in a tally: the new likes in the hour At
}

// IsTally reports whether the row is about the viewer alone.
func (r Row) IsTally() bool { return r.Video == "" }

// AppendKey appends the key of the row's record.
func (r Row) AppendKey(b []byte) []byte {
	return append(append(append(b, r.Viewer...), '\t'), r.Video...)
}

// AppendValue appends the value of the row's record. It returns nil, a tombstone, if the row does not exist.
func (r Row) AppendValue(b []byte) []byte {
	if !r.Exists {
		return nil
	}
	b = strconv.AppendInt(b, r.At, 10)
	if r.IsTally() {
		b = strconv.AppendInt(append(b, ' '), int64(r.Pairs), 10)
		b = strconv.AppendInt(append(b, ' '), int64(r.Used), 10)
	}
	return b
}

var errRow = errors.New("not a row of viewers' likes")

// ParseRow parses a record. The row shares no memory with it.
func ParseRow(key, value []byte) (Row, error) {
	tab := bytes.IndexByte(key, '\t')
	if tab < 0 {
		return Row{}, errRow
	}
	text := string(key)
	r := Row{Viewer: text[:tab], Video: text[tab+1:], Exists: value != nil}
	err := CheckViewer(r.Viewer)
	if !r.IsTally() {
		err = cmp.Or(err, likes.CheckVideoID(key[tab+1:]))
	}
	if err == nil && r.Exists {
		err = r.parseValue(string(value))
	}
	if err != nil {
		return Row{}, errRow
	}
	return r, nil
}

func (r *Row) parseValue(text string) (err error) {
	if !r.IsTally() {
		r.At, err = strconv.ParseInt(text, 10, 64)
		return err
	}
	at, rest, _ := strings.Cut(text, " ")
	pairs, used, _ := strings.Cut(rest, " ")
	r.At, err = strconv.ParseInt(at, 10, 64)
	p, errPairs := strconv.ParseUint(pairs, 10, 31)
	u, errUsed := strconv.ParseUint(used, 10, 31)
	r.Pairs, r.Used = int32(p), int32(u)
	return cmp.Or(err, errPairs, errUsed)
}

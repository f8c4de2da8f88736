package record

import (
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"github.com/twmb/franz-go/pkg/kgo"
)

// ViewerRow is a record of the topic of viewers' likes: a pair of a viewer and a video or, if Video is empty, the
// viewer's tally.
type ViewerRow struct {
	Viewer, Video string
	Deleted       bool  // the record is a tombstone, and the numbers are 0
	At            int64 // in ms: when the video was liked, or the start of the tally's hour
	Pairs, Used   int64 // in a tally: the viewer's pairs, and the new likes in its hour
}

// IsViewerRow reports whether a key of the topic of viewers' likes is that of a row. Other keys begin with a zero byte.
func IsViewerRow(key []byte) bool { return len(key) > 0 && key[0] != 0 }

// IsViewerPosition reports whether a key of the topic of viewers' likes is that of a position.
func IsViewerPosition(key []byte) bool { return string(key) == "\x00p" }

// ParseViewerRow parses a row. Its key is the viewer, a tab, and the video. The value of a pair is one decimal number,
// and that of a tally is three with spaces between them.
func ParseViewerRow(key, value []byte) (ViewerRow, error) {
	viewer, video, ok := strings.Cut(string(key), "\t")
	row := ViewerRow{Viewer: viewer, Video: video, Deleted: value == nil}
	ok = ok && isID([]byte(viewer), 255) && (video == "" || IsLike([]byte(video)))
	switch {
	case !ok, row.Deleted:
	case video == "":
		ok = decimals(string(value), &row.At, &row.Pairs, &row.Used) && row.Pairs >= 0 && row.Used >= 0
	default:
		ok = decimals(string(value), &row.At)
	}
	if !ok {
		return ViewerRow{}, fmt.Errorf("row of viewers' likes: %w", ErrMalformed)
	}
	return row, nil
}

// decimals parses numbers that have one space between them, and reports whether the text has nothing else.
func decimals(text string, into ...*int64) bool {
	more := true
	for _, n := range into {
		var word string
		var ok bool
		word, text, more = strings.Cut(text, " ")
		if *n, ok = decimal(word); !ok {
			return false
		}
	}
	return !more
}

// Mark is a place in a partition of the viewers' intents.
type Mark struct {
	Topic     string `json:"topic"` // the topic's id, in hex
	Partition int64  `json:"partition"`
	Next      int64  `json:"next"`  // the offset after the last intent that was handled
	Epoch     int64  `json:"epoch"` // the leader epoch of that intent, or -1
}

// MarkOf returns the mark in the header "viewer-intents" of an ingestion record, which the last sum of each
// transaction of VIEWER has. It returns false if there is no well-formed one.
func MarkOf(r *kgo.Record) (Mark, bool) {
	for _, h := range r.Headers {
		if h.Key == "viewer-intents" {
			var m Mark
			topic, numbers, _ := strings.Cut(string(h.Value), " ")
			m.Topic = topic
			return m, decimals(numbers, &m.Partition, &m.Next, &m.Epoch)
		}
	}
	return Mark{}, false
}

// ViewerPosition is the last record of each transaction of VIEWER in the topic of viewers' likes.
type ViewerPosition struct {
	Version   int    `json:"version"`
	Group     string `json:"group"`
	Owners    int    `json:"owners"`    // the number of partitions over which viewers are spread
	Ingestion int32  `json:"ingestion"` // the ingestion partition that gets the sums
	Mark
	Pairs  int64 `json:"pairs"` // in this partition
	Closed []struct {
		Video  string `json:"video"`
		Purged bool   `json:"purged"`
	} `json:"closed"` // videos that are being erased
	Imports []struct {
		ID      string `json:"id"`
		Parcels int64  `json:"parcels"`
		Done    bool   `json:"done"`
	} `json:"imports"`
	// Shares is "always" if all sums of the partition have named their kind, and "since" if they do now.
	Shares string `json:"shares"`
}

// ErrRefill is the error for a position after which the topic lacks pairs.
var ErrRefill = errors.New(`a processor is writing lost pairs back from its store: wait until it has finished, or see "counter status"`)

// ParseViewerPosition parses a ViewerPosition of version 1 or 2. Version 3 is an error, since rows are missing.
func ParseViewerPosition(value []byte) (p ViewerPosition, err error) {
	if err := json.Unmarshal(value, &p); err != nil {
		return p, fmt.Errorf("position of VIEWER: %w: %w", ErrMalformed, err)
	}
	if p.Version == 3 {
		return p, ErrRefill
	}
	if p.Version < 1 || p.Version > 2 || p.Owners < 1 {
		return p, fmt.Errorf("position of VIEWER: %w: version %d, %d owners", ErrMalformed, p.Version, p.Owners)
	}
	return p, nil
}

package record

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// Final is a final count, the value of a record in one of the topics of final counts.
type Final struct {
	Type  string    `json:"type"`
	Video string    `json:"video_uid"`
	Count uint64    `json:"count"`
	Start time.Time `json:"window_start"`
	End   time.Time `json:"window_end"`
	Late  uint64    `json:"late"`
	Total int64     `json:"total"`

	Unlikes uint64 `json:"unlikes"` // left out if it is 0
}

// ParseFinal parses a Final and checks that it has the documented format. The JSON
// members "type", "video_uid" and "count" must come first, in this order, and
// there must be at least one like or unlike.
func ParseFinal(value []byte) (Final, error) {
	f, usual := parseUsual(value)
	if !usual {
		f = Final{}
		if err := json.Unmarshal(value, &f); err != nil {
			return f, fmt.Errorf("final count: %w: %w", ErrMalformed, err)
		}
	}
	if f.Count+f.Unlikes < 1 || f.Late > f.Count || !f.Start.Before(f.End) {
		return f, fmt.Errorf("final count: %w: %s", ErrMalformed, value)
	}
	if usual {
		return f, nil
	}
	d := json.NewDecoder(bytes.NewReader(value))
	for _, want := range []any{json.Delim('{'), "type", f.Type, "video_uid", f.Video, "count"} {
		if got, err := d.Token(); err != nil || got != want {
			return f, fmt.Errorf("final count: %w: JSON token %v, want %v", ErrMalformed, got, want)
		}
	}
	return f, nil
}

// RunningCounts is the value of a record of running counts.
type RunningCounts struct {
	Video   string                 `json:"video_uid"`
	Total   int64                  `json:"total"`
	Windows map[string]WindowCount `json:"windows"`
}

// WindowCount is the current count of an open window.
type WindowCount struct {
	Start time.Time `json:"start"`
	End   time.Time `json:"end"`
	Count uint64    `json:"count"`

	Unlikes uint64 `json:"unlikes"` // left out if it is 0
}

// ParseRunning parses RunningCounts.
func ParseRunning(value []byte) (RunningCounts, error) {
	var l RunningCounts
	if err := json.Unmarshal(value, &l); err != nil {
		return l, fmt.Errorf("running counts: %w: %w", ErrMalformed, err)
	}
	if l.Video == "" || len(l.Windows) != 3 {
		return l, fmt.Errorf("running counts: %w: %s", ErrMalformed, value)
	}
	return l, nil
}

// IsErasure reports whether a record is the tombstone of a video that an operator
// has erased: all earlier records with this key are void, and the video's total
// begins again at zero.
func IsErasure(r *kgo.Record) bool {
	return r.Value == nil && slices.ContainsFunc(r.Headers,
		func(h kgo.RecordHeader) bool { return h.Key == "erased-until" })
}

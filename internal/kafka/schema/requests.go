package schema

import (
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/likes"
)

// These are the keys of the requests that operators write into a partition of the changelog.
// A request is written with the transactional id of the task that owns the partition. Using that id fences the task.
// The task then restarts, reads the changelog, and finds the request. The keys begin with a byte that no video id has,
// and compaction keeps the newest record of each key.
var (
	// ErasedKey is the key of the record that [ErasedMarker] returns.
	ErasedKey = []byte{0, 'e'}
	// ResendKey is the key of a request to publish the running counts of all videos.
	ResendKey = []byte{0, 'a'}
)

// RequestWithin bounds the transaction of a request. The fenced task waits that long for its end.
const RequestWithin = 10 * time.Second

// IsRequest reports whether a key in the changelog is that of a request.
func IsRequest(key []byte) bool {
	return string(key) == string(ErasedKey) || string(key) == string(ResendKey)
}

// Tombstone returns the record that erases a video's likes up to the given instant. The caller sets the record's topic
// and partition.
func Tombstone(video string, until time.Time) *kgo.Record {
	return &kgo.Record{Key: []byte(video), Headers: []kgo.RecordHeader{
		{Key: likes.ErasedUntil, Value: strconv.AppendInt(nil, until.UnixMilli(), 10)},
	}}
}

// ErasedMarker returns the record that follows the tombstones in the changelog. It has a value, so it outlasts them.
// Processors of 0.16.0 need it to notice that a store has missed them; later ones see that in the position.
func ErasedMarker() *kgo.Record { return &kgo.Record{Key: ErasedKey, Value: []byte("erased")} }

// NoCounts returns a tombstone that erases no likes. Its purpose is to replace a record that another program has
// written into the changelog. It is used if that record's key names a video without counts.
func NoCounts(video string) *kgo.Record { return Tombstone(video, time.UnixMilli(0)) }

// IsNoCounts reports whether a record was made by [NoCounts].
func IsNoCounts(r *kgo.Record) bool {
	until, ok := ErasedUntil(r)
	return ok && until.UnixMilli() == 0
}

// ErasedUntil returns the instant up to which a tombstone erases a video. It returns false if the record was not made
// by [Tombstone].
func ErasedUntil(r *kgo.Record) (time.Time, bool) {
	if r.Value != nil {
		return time.Time{}, false
	}
	for _, h := range r.Headers {
		if ms, err := strconv.ParseInt(string(h.Value), 10, 64); h.Key == likes.ErasedUntil && err == nil {
			return time.UnixMilli(ms), true
		}
	}
	return time.Time{}, false
}

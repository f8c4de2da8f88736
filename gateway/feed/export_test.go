package feed

import (
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/likes"
)

// Board exposes a ranking without a feed.
type Board struct{ b board }

func (b *Board) Update(window likes.WindowCount, r Ranked) { b.b.update(window, r) }
func (b *Board) Rankings() (last, newest []Ranked)         { return b.b.before.shown(), b.b.newest.shown() }

// Tombstone returns the record that erases a video up to an instant.
var Tombstone = tombstone

// NewDisk returns a Store in memory.
func NewDisk() Store { return &disk{rows: make(map[string][]byte)} }

// Take handles a record as if it had been read from Kafka.
func (f *Feed) Take(r *kgo.Record) {
	if err := f.take(r); err != nil {
		panic(err)
	}
	f.passOn()
}

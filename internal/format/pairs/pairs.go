// Package pairs has the records and messages of "one like per viewer". A pair is a viewer and a video that the
// viewer likes, and an intent asks to set or remove one.
//
//	API → viewer_intents → VIEWER ─┬→ the ingestion topic (sums)
//	                               └→ viewer_likes (compacted: rows, position)
//
// Both topics have the same number of partitions, and [Owner] gives the partition of a viewer.
package pairs

import (
	"errors"
	"fmt"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"distributed-counter/likes"
)

const (
	// MaxViewer is the greatest length of a viewer's id, in bytes, as in OpenID Connect. A [Parcel] has one byte
	// for it.
	MaxViewer = 255
	// MaxPairs is the most videos that one viewer can like. It bounds the time of a scan of them.
	MaxPairs = 1_000_000
	// ErasureStep is the most likes that one Erase takes back; see [Erasure]. A replay must repeat each step, so the
	// number is a part of the format. Release 0.16.0 takes no steps, and lets no viewer have more likes than this.
	ErasureStep = 20_000
	// ErasurePause is the least time between two steps, and a part of the format too. The later stages and the gateways
	// take longer for a step than VIEWER does, and other likes would wait there behind a backlog of steps.
	ErasurePause = 3 * time.Second
	// MaxCheck is the most videos about which one read can ask, and the longest page of a list.
	MaxCheck = 200
)

// The default names of the topics.
const (
	DefaultIntents = "viewer_intents"
	DefaultPairs   = "viewer_likes"
)

// Config is what the programs share about viewers. The zero Config switches viewers off.
type Config struct {
	On         bool
	Intents    string // the topic of intents
	Pairs      string // the topic of rows and positions
	Group      string // the consumer group of VIEWER
	Partitions int    // of new topics
	PerHour    int    // new likes of one viewer in one hour of the clock; 0 sets no limit
	Secret     string // what a gateway shows a processor; may be empty only with NeedsNoCredentials

	// NeedsNoCredentials lets a program start without keys and tokens, as standalone does. It grants nobody anything.
	NeedsNoCredentials bool
	// In tests, these replace the constants of their names, unless they are 0.
	ErasureStep  int
	ErasurePause time.Duration
}

// Owner returns the partition of a viewer, among n. Kafka's default partitioner gives the same.
func Owner(viewer string, n int) int32 { return int32(likes.Partition([]byte(viewer), n)) }

// CheckViewer returns an error unless id is a viewer id that a path can name.
func CheckViewer(id string) error {
	switch {
	case id == "" || len(id) > MaxViewer:
		return fmt.Errorf("a viewer id has 1 to %d bytes, not %d", MaxViewer, len(id))
	// JSON turns all invalid text into RuneError, which would make two viewers one.
	case strings.ContainsFunc(id, func(r rune) bool { return r == utf8.RuneError || unicode.IsControl(r) }):
		return errors.New("a viewer id is UTF-8 without control characters")
	case id == "me" || id == "." || id == "..":
		return fmt.Errorf("%q cannot be a viewer id, since it has another meaning in a path", id)
	}
	return nil
}

// Package record decodes what the counter writes to Kafka, for programs that check the counts.
// Its names stand for those of [record], which documents them.
package record

import (
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/format/record"
)

// ErrMalformed is the error for bytes that do not have the documented format.
var ErrMalformed = record.ErrMalformed

// Never stands for a pane that has not been reached.
const Never = record.Never

// The decoded records, and their parts.
type (
	Batch             = record.Batch
	Count             = record.Count
	Delta             = record.Delta
	Final             = record.Final
	IngestionProgress = record.IngestionProgress
	Keys              = record.Keys
	Letter            = record.Letter
	Position          = record.Position
	Published         = record.Published
	RunningCounts     = record.RunningCounts
	TopicID           = record.TopicID
	WindowCount       = record.WindowCount
)

// Pane calls [record.Pane].
func Pane(ms, length int64) int64 { return record.Pane(ms, length) }

// First calls [record.First].
func First(pane, n int64) int64 { return record.First(pane, n) }

// Likes calls [record.Likes].
func Likes(r *kgo.Record) int64 { return record.Likes(r) }

// IsLike calls [record.IsLike].
func IsLike(value []byte) bool { return record.IsLike(value) }

// Partition calls [record.Partition].
func Partition(key string, n int) int { return record.Partition(key, n) }

// ParseBatch calls [record.ParseBatch].
func ParseBatch(value []byte) (Batch, error) { return record.ParseBatch(value) }

// ParsePublished calls [record.ParsePublished].
func ParsePublished(value []byte) (Published, error) { return record.ParsePublished(value) }

// IsBarrier calls [record.IsBarrier].
func IsBarrier(key []byte) bool { return record.IsBarrier(key) }

// IsPosition calls [record.IsPosition].
func IsPosition(key []byte) bool { return record.IsPosition(key) }

// ParsePosition calls [record.ParsePosition].
func ParsePosition(value []byte) (Position, error) { return record.ParsePosition(value) }

// ParseLetter calls [record.ParseLetter].
func ParseLetter(r *kgo.Record) (Letter, error) { return record.ParseLetter(r) }

// ParseFinal calls [record.ParseFinal].
func ParseFinal(value []byte) (Final, error) { return record.ParseFinal(value) }

// ParseRunning calls [record.ParseRunning].
func ParseRunning(value []byte) (RunningCounts, error) { return record.ParseRunning(value) }

// IsErasure calls [record.IsErasure].
func IsErasure(r *kgo.Record) bool { return record.IsErasure(r) }

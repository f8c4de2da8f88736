package offsetmeta

import (
	"slices"
	"time"
)

// A Cause says how something was lost.
type Cause string

// The causes of a [Loss].
const (
	Expired   Cause = "expired"   // records were deleted before they were read
	Truncated Cause = "truncated" // the partition has lost its end
	Replaced  Cause = "replaced"  // the topic was deleted and created again
	PutBack   Cause = "put-back"  // Kafka's folder was put back from a copy
	GivenUp   Cause = "given-up"  // VIEWER goes on without the pairs of expired intents
)

const (
	// LossKept is how long a loss is noted.
	LossKept = 7 * 24 * time.Hour
	// maxLosses keeps the notes of a partition well below Kafka's limit of 4 KiB.
	maxLosses = 8
	// sameLoss is the time within which losses with one cause are noted as one.
	sameLoss = time.Hour
)

// Loss is a loss that a task has noticed in its partition.
type Loss struct {
	Cause       Cause
	From, To    time.Time // the lost writes were made within this period; From is zero if it is unknown
	Noticed     time.Time
	First, Next int64 // their offsets lie in this range, which is empty if they are unknown
}

// Join returns a loss that covers both.
func (l Loss) Join(other Loss) Loss {
	if other.From.Before(l.From) {
		l.From = other.From
	}
	if other.To.After(l.To) {
		l.To = other.To
	}
	if other.Noticed.After(l.Noticed) {
		l.Noticed = other.Noticed
	}
	l.First, l.Next = min(l.First, other.First), max(l.Next, other.Next)
	return l
}

// Losses are the losses of one partition, oldest first. No method changes them.
type Losses []Loss

// With returns the losses with further ones.
func (all Losses) With(more ...Loss) Losses {
	all = slices.Clone(all)
	for _, l := range more {
		same := func(old Loss) bool { return old.Cause == l.Cause && l.Noticed.Sub(old.Noticed) < sameLoss }
		if i := slices.IndexFunc(all, same); i >= 0 {
			all[i] = all[i].Join(l)
		} else {
			all = append(all, l)
		}
	}
	return all[max(len(all)-maxLosses, 0):]
}

// Recent returns the losses that were noticed within [LossKept].
func (all Losses) Recent(now time.Time) Losses {
	return slices.DeleteFunc(slices.Clone(all), func(l Loss) bool { return now.Sub(l.Noticed) > LossKept })
}

// Skipped reports whether a task has gone past an offset without its record.
func (all Losses) Skipped(offset int64) bool { return all.have(offset, Expired, GivenUp) }

// Reused reports whether an offset has lost its record, and is given to a new one.
func (all Losses) Reused(offset int64) bool { return all.have(offset, Truncated, PutBack) }

func (all Losses) have(offset int64, causes ...Cause) bool {
	return slices.ContainsFunc(all, func(l Loss) bool {
		return l.First <= offset && offset < l.Next && slices.Contains(causes, l.Cause)
	})
}

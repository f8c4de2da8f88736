package status

import (
	"context"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/counter/internal/books"
	"distributed-counter/counter/internal/parcels"
	"distributed-counter/counter/internal/repair"
	"distributed-counter/internal/format/record"
)

// sharesSample is about how many of the changelog's newest records are read for their viewers' shares.
const sharesSample = 10_000

// lostPairs is a sign that pairs are lost.
type lostPairs struct {
	*books.Balance
	sure bool // all totals were compared with the pairs
}

// findLostPairs returns nil unless pairs look lost. Reading all pairs is too much for each status, so it does that only
// if the videos that changed last have more viewers' likes than there are pairs. That alone is no proof, because the
// changelog lacks the unlikes of open panes.
func (f observer) findLostPairs(ctx context.Context, s *sight) *lostPairs {
	v := s.viewers
	unstarted := slices.ContainsFunc(v.tasks, func(t viewerTask) bool { return t.position == nil })
	if s.partial || unstarted || v.misfit() != nil || s.lostEnd() != nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, askWithin/3)
	defer cancel()
	hint := new(books.Balance)
	if hint.Add(books.Account{Share: f.newestShares(ctx, s), Pairs: v.summary().Pairs}); !hint.Lost() {
		return nil
	}
	switch balance, err := repair.ReadBalance(ctx, v.Topics); {
	case err != nil:
		return &lostPairs{Balance: hint}
	case balance.Lost():
		return &lostPairs{balance, true}
	}
	return nil
}

// newestShares adds up the viewers' shares of the videos that changed last.
func (f observer) newestShares(ctx context.Context, s *sight) (sum int64) {
	type share struct{ offset, likes int64 }
	partitions := s.stable[f.Topics.Changelog]
	for p := range partitions {
		newest, left := make(map[string]share), sharesSample/len(partitions)
		_, err := f.Last(ctx, s.readable(f.Topics.Changelog, p), func(rec *kgo.Record) bool {
			if record.IsLike(rec.Key) && rec.Offset >= newest[string(rec.Key)].offset {
				published, _ := record.ParsePublished(rec.Value) // a tombstone has no share
				newest[string(rec.Key)] = share{rec.Offset, published.Share}
			}
			left--
			return left <= 0
		})
		if err != nil {
			continue // the status reports an unreadable changelog by itself
		}
		for _, video := range newest {
			sum += video.likes
		}
	}
	return sum
}

func (l *lostPairs) report(add, warn adder) {
	switch {
	case l == nil:
	case l.sure:
		add(books.BringPairsBack+"; if you have none, counter repair says how to give them up", "%s", l.Loss())
	default:
		warn("run counter audit --viewers; if it agrees, "+books.BringPairsBack,
			"%s, unless they were just taken back", l.Loss())
	}
}

// restoreProblem reports an unfinished restore, during which missing pairs do not look lost.
func (s *sight) restoreProblem(add adder) {
	if !s.partial && parcels.LastEntry(s.counts()).Restoring() {
		add(parcels.RestoreRemedy, parcels.RestoreUnfinished)
	}
}

// lostEnd returns a problem if a partition of the likes lacks pairs that a store may still have, or nil.
func (s *sight) lostEnd() *Problem {
	v := s.viewers
	for p := range int32(len(v.tasks)) {
		if pos := v.tasks[p].position; pos != nil && pos.Refill {
			return &Problem{
				fmt.Sprintf("a processor has not finished writing the likes of %s/%d back from its store", v.Config.Pairs, p),
				"wait; if that processor has stopped, start it again with the same COUNTER_DATA_DIR",
			}
		}
		// The group's offset follows the commit of the position, but a missing leader or marker may hide that position.
		end, listed := s.end[v.Config.Pairs][p]
		seen := listed && end.Err == nil && s.readable(v.Config.Pairs, p).To >= end.Offset
		handled := s.stages[len(s.stages)-1].committed[p]
		if next, known := v.next(p); seen && (known || !s.partial) &&
			handled.At > next && handled.Topic == v.IntentsID() {
			return &Problem{
				fmt.Sprintf("%s/%d has lost pairs, so its viewers' likes wait", v.Config.Pairs, p),
				fmt.Sprintf("keep %s and the data folders, and start the processor that has the folder viewers/pairs-%d, which writes them back; "+
					"only if no processor has those likes, stop all processors, delete the consumer group %s, start them again, and %s",
					v.Config.Intents, p, v.Config.Group, books.BringPairsBack),
			}
		}
	}
	return nil
}

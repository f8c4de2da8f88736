package imports

import (
	"context"
	"fmt"
	"time"

	"distributed-counter/counter/internal/audit"
	"distributed-counter/counter/internal/cluster"
	"distributed-counter/counter/internal/pairfile"
	"distributed-counter/counter/internal/parcels"
	"distributed-counter/counter/internal/repair"
	"distributed-counter/counter/internal/viewers"
	"distributed-counter/internal/kafka/lookup"
	"distributed-counter/internal/terminal"
	"distributed-counter/processor/window"
)

// EachTotal yields a number for each video of a file, in the order of the ids.
type EachTotal = func(func(video []byte, n int64) error) error

// A doubt is a reason why importing a number for a video may not do what the operator expects.
type doubt struct {
	applies      func(a audit.Account, n int64) bool
	what, advice string
}

var erased = doubt{
	func(a audit.Account, _ int64) bool { return a.WasErased },
	"were erased", "The import brings their likes back. Leave their rows out, or erase them again.",
}

// TotalsWarnings compares totals that are about to be added with those of the fleet.
func TotalsWarnings(ctx context.Context, c *cluster.Cluster, each EachTotal, plan *parcels.Plan) []string {
	if plan.Begun { // the fleet has a part of these very totals
		return compare(ctx, c, nil, listing{each: each}, erased)
	}
	return compare(ctx, c, nil, listing{each: each}, erased, doubt{
		func(a audit.Account, n int64) bool {
			return hasImportedTotal(a, plan.Follows) || a.Imported > 0 && n >= a.Imported
		},
		"have imported likes already",
		"The file's totals are added to them. If the file corrects or includes those likes, use --set.",
	})
}

// SetWarnings is like [TotalsWarnings], for totals that are about to be set.
func SetWarnings(ctx context.Context, c *cluster.Cluster, each EachTotal) []string {
	return compare(ctx, c, nil, listing{each: each}, erased)
}

// PairsWarnings compares pairs that are about to be added with the fleet.
func PairsWarnings(ctx context.Context, t *viewers.Topics, file *pairfile.File, keepTotals bool) []string {
	plan, err := parcels.Prepare(ctx, t.Cluster, window.ImportID{})
	if err != nil {
		return unchecked(err)
	}
	totals := doubt{
		func(a audit.Account, _ int64) bool { return hasImportedTotal(a, plan.Follows) || a.Share > a.Pairs },
		"have imported totals, or likes whose pairs are lost",
		"If these include the file's likes, they count twice unless you use --keep-totals.",
	}
	if keepTotals {
		totals = doubt{
			func(a audit.Account, n int64) bool { return n > a.Total },
			"have fewer likes than the file has pairs",
			"So their totals do not include all these likes. Without --keep-totals, each new pair adds its like.",
		}
	}
	listed := listing{each: file.EachTotal, ofPairs: true}
	var warnings []string
	if file.Saved {
		warnings = compare(ctx, t.Cluster, nil, listed, erased)
	} else {
		warnings = compare(ctx, t.Cluster, t, listed, erased, totals)
	}
	if file.Saved && keepTotals {
		warnings = append(warnings, "Warning: counter unlike has taken the likes of these pairs out of the totals. "+
			"Leave out --keep-totals to bring them back.")
	}
	return append(warnings, forgotten(ctx, t, file.Oldest)...)
}

// hasImportedTotal reports whether some of a video's other likes seem to be imported. Imported pairs beside anonymous
// likes look the same, so a fleet that never added a file of totals needs more imported likes than pairs explain.
func hasImportedTotal(a audit.Account, totalsAdded bool) bool {
	return a.Total > a.Share && a.Imported > 0 && (totalsAdded || a.Imported > a.Share)
}

// listing is what a file says of its videos.
type listing struct {
	each    EachTotal
	ofPairs bool // each like has a row of its own
}

// compare returns a warning for each doubt that applies to a video, after the lines of [Unmatched]. It reads the pairs
// unless t is nil.
func compare(ctx context.Context, c *cluster.Cluster, t *viewers.Topics, file listing, doubts ...doubt) []string {
	b, err := repair.ReadBooks(ctx, c, t, nil)
	if err != nil {
		return unchecked(err)
	}
	defer b.Close()
	videos, first := make([]int64, len(doubts)), make([]string, len(doubts))
	var unmatched Unmatched
	err = b.Join(file.each, func(a audit.Account, n int64) error {
		if file.ofPairs {
			unmatched.Add(a, n)
		} else {
			unmatched.Add(a, 1)
		}
		for i, d := range doubts {
			if n == 0 || !d.applies(a, n) {
				continue
			}
			if videos[i]++; videos[i] == 1 {
				first[i] = fmt.Sprintf("%s, with %s now and %s in the file",
					terminal.Quote(a.Video), terminal.Count(a.Total, "like[s]"), terminal.Thousands(n))
			}
		}
		return ctx.Err()
	})
	if err != nil {
		return unchecked(err)
	}
	warnings := unmatched.Lines()
	for i, d := range doubts {
		if videos[i] > 0 {
			warnings = append(warnings,
				fmt.Sprintf("Warning: videos that %s: %d, such as %s. %s", d.what, videos[i], first[i], d.advice))
		}
	}
	return warnings
}

// unchecked turns a failure into a warning, since an import needs less of the fleet than the comparison does.
func unchecked(err error) []string {
	return []string{fmt.Sprintf("Warning: cannot check whether the file repeats imported likes, or brings erased ones back: %v.", err)}
}

// forgotten warns if Kafka has deleted intents that may have removed a pair of the given time, in Unix milliseconds.
func forgotten(ctx context.Context, t *viewers.Topics, oldest int64) []string {
	c, topic := t.Cluster, t.Pairs.Intents
	firsts, err := lookup.Checked(c.List.Since(ctx, 0, topic))
	if err != nil {
		return unchecked(err)
	}
	var until int64
	for _, first := range firsts[topic] {
		switch {
		case first.Offset <= 0: // nothing was deleted
		case first.Timestamp < 0: // nothing is left
			until = time.Now().UnixMilli()
		default:
			until = max(until, first.Timestamp)
		}
	}
	if oldest >= until {
		return nil
	}
	return []string{fmt.Sprintf("Warning: the fleet has forgotten some unlikes and erasures from before %s. "+
		"If the file still has such pairs, they return. Leave their rows out, or repeat the erasures.",
		time.UnixMilli(until).UTC().Format(time.RFC3339))}
}

package imports

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/counter/internal/books"
	"distributed-counter/counter/internal/cluster"
	"distributed-counter/counter/internal/doubt"
	"distributed-counter/counter/internal/pairfile"
	"distributed-counter/counter/internal/parcels"
	"distributed-counter/counter/internal/viewers"
	"distributed-counter/internal/kafka/kclient"
	"distributed-counter/internal/terminal"
	"distributed-counter/processor/window"
)

// EachTotal yields a number for each video of a file, in the order of the ids.
type EachTotal = func(func(video []byte, n int64) error) error

// Answers are the options that settle what a comparison with the fleet leaves in doubt.
type Answers struct {
	Add        bool // the file's likes are others than those that were imported before
	KeepTotals bool // the totals include the likes of the file's pairs
	FewerLikes bool // they do so even where a video has fewer likes than pairs
	BringBack  bool // what was erased or taken back may return
}

// A risk is a reason why importing a number for a video may not do what the operator expects.
type risk struct {
	code         doubt.Code
	applies      func(a books.Account, n int64) bool
	what, advice string
	answered     bool // an option has settled it, so it is only noted
	// only, if set, limits the risk to some files.
	only func(overlap) bool
}

// overlap says how much of a file the fleet could have already. That is the only sign of the fleet's own export if it
// has no manifest, as after "counter export >totals.csv".
type overlap struct {
	likes, inTotals, inPairs float64 // the file's likes, and those of them for which the videos have as many
	videos, equal            int64   // the file's videos, and those that have exactly its number
}

func (o *overlap) add(a books.Account, n int64) {
	if n <= 0 {
		return
	}
	o.likes += float64(n)
	o.inTotals += float64(min(n, max(a.Total, 0)))
	o.inPairs += float64(min(n, a.Pairs))
	o.videos++
	if n == a.Total {
		o.equal++
	}
}

// ofTotals reports whether the totals could include the file. Totals grow after an export, and fall only a little,
// unless a few videos lose the likes of a bot.
func (o overlap) ofTotals() bool { return 10*o.inTotals >= 9*o.likes || 2*o.equal > o.videos }

// ofPairs reports whether the fleet could have most of the file's pairs.
func (o overlap) ofPairs() bool { return 2*o.inPairs >= o.likes }

func erased(answered bool) risk {
	return risk{
		code:    doubt.ErasedVideos,
		applies: func(a books.Account, _ int64) bool { return a.WasErased }, what: "were erased",
		advice: "Leave their rows out, or pass --bring-back if their likes are to return", answered: answered,
	}
}

func isImported(a books.Account, _ int64) bool { return a.Imported > 0 }

// isClicked reports whether a video has likes, none of which is imported.
func isClicked(a books.Account, _ int64) bool { return a.Total > 0 && a.Imported <= 0 }

// CheckTotals compares totals that are about to be added with those of the fleet. It returns notes for the plan, or an
// error with each doubt that the answers leave.
func CheckTotals(
	ctx context.Context, c *cluster.Cluster, each EachTotal, plan *parcels.Plan, answers Answers,
) ([]string, error) {
	if plan.Begun { // its first run has passed this check, and the rest leaves out what was erased since
		return nil, nil
	}
	if plan.Queued && !answers.Add {
		if err := checkNoneQueued(ctx, c, plan.ID); err != nil {
			return nil, err
		}
	}
	imported := risk{
		code:    doubt.ImportedBefore,
		applies: isImported, what: "have imported likes already", answered: answers.Add,
		advice: "If the file corrects or includes those likes, pass --set. If it has other likes, pass --add",
	}
	clicked := risk{
		code:    doubt.CountedBefore,
		applies: isClicked, only: overlap.ofTotals, answered: answers.Add,
		what: "may have the file's likes already, as if it were this fleet's export",
		advice: "If the fleet has counted these likes, there is nothing to import. If they are other likes, " +
			"pass --add. Pass --set only to take the totals back to the file's, which removes the likes beyond them",
	}
	return compare(ctx, c, nil, each, erased(answers.BringBack), imported, clicked)
}

// CheckRestore is like [CheckTotals], for the likes of a backup that is about to be restored with this id.
func CheckRestore(ctx context.Context, c *cluster.Cluster, each EachTotal, id window.ImportID) error {
	plan, err := parcels.Prepare(ctx, c, id)
	if err != nil || plan.Begun {
		return err
	}
	_, err = compare(ctx, c, nil, each, risk{
		code:    doubt.ImportedBefore,
		applies: func(a books.Account, _ int64) bool { return hasImportedTotal(a, plan.Follows) },
		what:    "have imported totals already",
		advice:  "If these include the backup's likes, restore into a new fleet. If they are other likes, pass --add",
	})
	return err
}

var errQueued = doubt.QueuedTotals.Errorf("other totals wait in Kafka, and the file cannot be compared with them. " +
	"Start the processors first, or pass --add if the file has other likes")

// checkNoneQueued returns errQueued if the totals of another import wait for a processor.
func checkNoneQueued(ctx context.Context, c *cluster.Cluster, own window.ImportID) error {
	positions, err := c.Positions(ctx)
	if err != nil {
		return unchecked(err)
	}
	ranges, err := c.Ranges(ctx, c.Topics.Repartition, len(positions))
	if err != nil {
		return unchecked(err)
	}
	for p, unread := range ranges {
		if positions[p] != nil {
			unread.From = max(unread.From, positions[p].Replay)
		}
		err := c.ReadKept(ctx, unread, func(rec *kgo.Record) error {
			parcel, err := window.ParseParcel(rec.Value)
			if string(rec.Key) == window.ParcelKey && err == nil && parcel.Import != own &&
				!window.ImportFinished(positions, parcel.Import) {
				return errQueued
			}
			return nil
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// CheckSet is like [CheckTotals], for totals that are about to be set.
func CheckSet(ctx context.Context, c *cluster.Cluster, each EachTotal, answers Answers) ([]string, error) {
	return compare(ctx, c, nil, each, erased(answers.BringBack))
}

// CheckPairs is like [CheckTotals], for pairs that are about to be added.
func CheckPairs(ctx context.Context, t *viewers.Topics, file *pairfile.File, answers Answers) ([]string, error) {
	if file.Saved { // to import such a file is to ask for its likes back
		if answers.KeepTotals {
			return nil, errors.New("counter unlike has taken these likes out of the totals. " +
				"Leave out --keep-totals to bring them back")
		}
		return compare(ctx, t.Cluster, nil, file.EachTotal, erased(true))
	}
	plan, err := parcels.Prepare(ctx, t.Cluster, window.ImportID{})
	if err != nil {
		return nil, unchecked(err)
	}
	until, err := forgottenUntil(ctx, t, file)
	if err != nil {
		return nil, unchecked(err)
	}
	totals := risk{
		code:    doubt.PairsInTotals,
		applies: func(a books.Account, _ int64) bool { return hasImportedTotal(a, plan.Follows) || a.Share > a.Pairs },
		what:    "may have imported totals, or likes whose viewers are lost", answered: answers.Add,
		advice: "If the totals include all of the file's likes, pass --keep-totals. " +
			"If they are other likes, or only those of an earlier import with --pairs, pass --add",
	}
	if answers.KeepTotals {
		totals = risk{
			code:    doubt.PairsBeyondTotals,
			applies: func(a books.Account, n int64) bool { return n > a.Total },
			what:    "have fewer likes than the file has for them", answered: answers.FewerLikes,
			advice: "If the totals lack the file's likes, leave out --keep-totals. " +
				"If viewers have only taken some back, keep it, and add --accept " + string(doubt.PairsBeyondTotals),
		}
	}
	if file.Oldest >= until {
		return compare(ctx, t.Cluster, t, file.EachTotal, erased(answers.BringBack), totals)
	}
	forgotten := "the fleet has forgotten the unlikes and erasures from before " +
		time.UnixMilli(until).UTC().Format(time.RFC3339)
	imported := risk{
		code:    doubt.ForgottenRemovals,
		applies: isImported, what: "have imported likes, although " + forgotten, answered: answers.BringBack,
		advice: "Leave out the rows of viewers who were erased or took their likes back, and then pass --bring-back",
	}
	clicked := imported
	clicked.applies, clicked.only = isClicked, overlap.ofPairs
	clicked.what = "may have the file's likes already, although " + forgotten
	notes, err := compare(ctx, t.Cluster, t, file.EachTotal, erased(answers.BringBack), totals, imported, clicked)
	return append(notes, "Note: "+forgotten+". If the file still has such likes, they return."), err
}

// hasImportedTotal reports whether some of a video's other likes seem to be imported. Imported pairs beside anonymous
// likes look the same, so a fleet that never added a file of totals needs more imported likes than pairs explain.
func hasImportedTotal(a books.Account, totalsAdded bool) bool {
	return a.Total > a.Share && a.Imported > 0 && (totalsAdded || a.Imported > a.Share)
}

// compare returns the lines of [Unmatched] and the answered risks that apply to a video, or an error with those that
// are not answered. It reads the pairs unless t is nil.
func compare(
	ctx context.Context, c *cluster.Cluster, t *viewers.Topics, each EachTotal, risks ...risk,
) (notes []string, err error) {
	b, err := c.ReadBooks(ctx, books.Options{Pairs: t.PairsTopic()})
	if err != nil {
		return nil, unchecked(err)
	}
	defer b.Close()
	videos, first := make([]int64, len(risks)), make([]string, len(risks))
	var unmatched Unmatched
	var common overlap
	err = b.Join(each, func(a books.Account, n int64) error {
		unmatched.Add(a, 1)
		common.add(a, n)
		for i, d := range risks {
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
		return nil, unchecked(err)
	}
	notes = unmatched.Lines()
	for i, d := range risks {
		switch found := fmt.Sprintf("videos that %s: %d, such as %s.", d.what, videos[i], first[i]); {
		case videos[i] == 0, d.only != nil && !d.only(common):
		case d.answered:
			notes = append(notes, "Note: "+found)
		default:
			err = errors.Join(err, d.code.Errorf("%s %s", found, d.advice))
		}
	}
	return notes, err
}

func unchecked(err error) error {
	return fmt.Errorf("check whether the file repeats imported likes, or brings erased ones back: %w", err)
}

// forgottenUntil returns the time before which the fleet lacks intents, in Unix milliseconds, or 0. Either Kafka has
// deleted them, or the fleet's likes are older than its topics, as after a restore.
func forgottenUntil(ctx context.Context, t *viewers.Topics, file *pairfile.File) (int64, error) {
	c, topic := t.Cluster, t.Config.Intents
	firsts, err := kclient.CheckedOffsets(c.List.Since(ctx, 0, topic))
	if err != nil {
		return 0, err
	}
	inherits, err := parcels.Inherits(ctx, c, file.Digest)
	if err != nil {
		return 0, err
	}
	var until int64
	for _, first := range firsts[topic] {
		switch {
		case first.Offset <= 0 && !inherits: // nothing is missing
		case first.Timestamp < 0: // nothing is left
			until = time.Now().UnixMilli()
		default:
			until = max(until, first.Timestamp)
		}
	}
	return until, nil
}

package past

import (
	"cmp"
	"context"
	"errors"
	"math"
	"os"
	"time"

	"distributed-counter/gateway/internal/history"
	"distributed-counter/internal/format/backfill"
	"distributed-counter/internal/wait"
	"distributed-counter/likes"
)

const (
	perTurn     = 500 // windows in one turn; few, because running counts wait during a turn
	bytesPerRow = 32  // about how much a row of the file adds to the history on disk
)

// read passes the rows of the file to see.
func (j *job) read(see func(backfill.Row) error) (backfill.Header, error) {
	file, err := os.Open(j.path())
	if err != nil {
		return backfill.Header{}, err
	}
	defer file.Close()
	if !j.has(j.file) {
		return backfill.Header{}, errors.New("the file has changed")
	}
	return backfill.Read(file, see)
}

// check reads the whole file, so that damage is found before anything is added. It also gathers the figures that
// [job.attempt] needs in advance.
func (j *job) check(ctx context.Context) (err error) {
	switch {
	case j.NoHistory:
		return errors.New("the gateway keeps no history: remove COUNTER_GATEWAY_HISTORY_MIB=0, and restart it")
	case !history.HasSums(j.Pane):
		return errors.New("the gateway keeps no days: that needs a COUNTER_PANE that divides six minutes")
	}
	j.outcome = backfill.Outcome{}
	j.balance = nil
	j.rows = 0
	j.footprint = make(history.Footprint)
	j.oldest = math.MaxInt64
	j.header, err = j.read(func(r backfill.Row) error {
		j.rows++
		j.outcome.Likes += r.Count
		j.oldest = min(j.oldest, r.At)
		j.footprint.Add(r.At, j.Pane)
		return ctx.Err()
	})
	return err
}

// attempt compares the file with the totals, copies the history, and adds the likes. It leaves out the windows that
// were still open when the file was found, because the fleet may yet publish counts for them.
func (j *job) attempt(ctx context.Context, found time.Time) error {
	p := &pass{job: j, closed: found.Truncate(likes.LongestWindow * j.Pane)}
	j.publish(backfill.Report{Step: "waiting until it has the fleet's own counts, for which processors must run"})
	// Wait until the gateway has read all that happened before the file was found. The file must yield to the fleet's
	// own counts, and is compared with the totals, which may come from an import that has only just ended.
	for s := j.Status.Get(); s.HistoryRead.Before(found) || s.History.AsOf.Before(p.closed); s = j.Status.Get() {
		if !wait.Sleep(ctx, lookEvery/10) {
			return ctx.Err()
		}
	}
	p.erasures = j.Counts.Erasures()
	if err := p.reconcile(ctx); err != nil {
		return err
	}
	if err := p.inTurn(ctx, j.Save); err != nil {
		return err
	}
	// The copy is made from the disk, which is why the history was saved first.
	j.publish(backfill.Report{Step: "copying its history"})
	path, fresh, err := j.Folder.CopyOnce(j.file.ModTime(), j.rows*bytesPerRow)
	if err != nil {
		return err
	}
	j.outcome.Copy = path
	j.outcome.Resumed = !fresh // an earlier attempt at this file has made the copy
	if err := p.eachWindow(ctx, p.add); err != nil {
		return err
	}
	if fresh && j.outcome.Added == 0 { // there is nothing to undo
		j.outcome.Copy = ""
		return os.Remove(path)
	}
	if err := p.inTurn(ctx, j.Save); err != nil {
		return err
	}
	return j.Folder.Flush()
}

// pass is the state of one attempt, which goes through the file in the order of videos and times.
type pass struct {
	*job
	closed   time.Time        // windows that end after this instant are left out
	erasures uint64           // [counts.Counts.Erasures] at the start, to notice erasures during the pass
	history  *history.History // the one that the first turn got
	step     string           // as in backfill.Report

	video    likes.VideoID       // the current video
	running  likes.RunningCounts // its running counts, when the pass came to it
	total    int64               // the sum of its likes in the file so far
	hasTotal bool                // the result of [pass.totalIncludes] for it
	erased   bool                // it was erased during the pass, or [pass.isStillErased] says so
	hasRoom  bool                // MakeRoom was called
}

// window has the rows of a video in one of the longest windows, which last ten minutes by default.
type window struct {
	history.Past
	all     int64 // as in backfill.Row
	highest int64 // the count of its greatest row
}

// inTurn runs work as [Config.InTurn] does. It fails if the gateway has replaced its history since the first turn,
// because the new one may lack what the pass has added. The next attempt then begins again.
func (p *pass) inTurn(ctx context.Context, work func() error) error {
	return p.InTurn(ctx, func(h *history.History) error {
		p.history = cmp.Or(p.history, h)
		if h != p.history {
			return errors.New("the gateway has read its history anew")
		}
		return work()
	})
}

// eachWindow groups the file's rows into windows, and passes them to see, in the goroutine that changes the history. It
// reads the file outside that goroutine, and hands over perTurn windows at a time.
func (p *pass) eachWindow(ctx context.Context, see func(*window) error) error {
	var batch []window
	seeBatch := func() error {
		for i := range batch {
			if err := see(&batch[i]); err != nil {
				return err
			}
		}
		batch = batch[:0]
		if dropped := p.history.DroppedBefore(); dropped.UnixMilli() > p.oldest {
			p.outcome.DroppedBefore = dropped
		}
		p.publish(backfill.Report{Step: p.step})
		return nil
	}
	pane := p.Pane.Milliseconds()
	length := likes.LongestWindow * pane
	_, err := p.read(func(r backfill.Row) error {
		start := r.At - r.At%length
		if n := len(batch); n == 0 || batch[n-1].Video != r.Video || batch[n-1].Start != start {
			if n == perTurn {
				if err := p.inTurn(ctx, seeBatch); err != nil {
					return err
				}
			}
			past := history.Past{Video: r.Video, Start: start, From: start, To: start + length}
			batch = append(batch, window{Past: past, all: r.All})
		}
		w := &batch[len(batch)-1]
		w.Panes[(r.At-start)/pane] += uint64(r.Count)
		w.highest = max(w.highest, r.Count)
		w.From = min(w.From, r.At-r.Before)
		w.To = max(w.To, r.At+r.After)
		return nil
	})
	if err != nil {
		return err
	}
	return p.inTurn(ctx, seeBatch)
}

// add adds a window to the history, and counts its likes in the outcome as added or left out.
func (p *pass) add(w *window) error {
	if admitted, err := p.admits(w); !admitted || err != nil {
		return err
	}
	// Making room may drop short windows, so it waits until a window is admitted.
	if !p.hasRoom {
		p.history.MakeRoom(p.footprint)
		p.hasRoom = true
	}
	added, err := p.history.AddPast(&w.Past)
	if added {
		p.outcome.Added += w.Likes()
	} else {
		p.outcome.Known += w.Likes()
	}
	return err
}

// admits reports whether a window may be added. If not, it counts the likes in the outcome as left out. It also sets
// the window's Total, which is a running sum, so it must see all windows, in order.
func (p *pass) admits(w *window) (admitted bool, err error) {
	if w.Video != p.video {
		p.video = w.Video
		p.total = 0
		if p.running, err = p.Counts.NextRunning(w.Video); err != nil {
			return false, err
		}
		if p.hasTotal, err = p.totalIncludes(w.Video, w.all); err != nil {
			return false, err
		}
		if p.erased, err = p.isStillErased(w.Video); err != nil {
			return false, err
		}
	}
	p.erased = p.erased || p.Counts.ErasedAfter(w.Video, p.erasures)
	n := w.Likes()
	w.Total = p.total
	p.total += n
	// An erasure covers only the likes up to its own time, so ask whether this window begins before that.
	firstPane := likes.Final{Video: w.Video, End: time.UnixMilli(w.From).Add(p.Pane)}
	switch {
	case !p.hasTotal || p.erased && p.Counts.Erased(&firstPane):
		p.outcome.NoTotal += n
		p.outcome.FirstNoTotal = cmp.Or(p.outcome.FirstNoTotal, w.Video)
		return false, nil
	case w.To > p.closed.UnixMilli():
		p.outcome.Open += n
		return false, nil
	}
	return true, nil
}

// isStillErased reports whether the gateway remembers an erasure of a video, and no import has followed it. A site may
// well erase a trial like, import the video's real total, and then backfill it. Such an import shows as a total that is
// higher than the likes that were counted since the erasure.
func (p *pass) isStillErased(id likes.VideoID) (bool, error) {
	until := p.Counts.ErasedUntil(id)
	if until.IsZero() {
		return false, nil
	}
	now := p.running
	var counted int64
	end := p.closed
	if open := now.Windows[len(now.Windows)-1]; open.End.After(end) {
		end = open.Start
		counted = int64(open.Count) - int64(open.Unlikes)
	}
	if until.Before(end) {
		sum, err := p.history.Sum(id, until, end, end)
		if err != nil {
			return false, err
		}
		counted += int64(sum.Likes) - int64(sum.Unlikes)
	}
	return now.Total <= counted, nil
}

// totalIncludes reports whether a video's total seems to include its likes in the file, whose number is 'all'. That is
// so if the total plus the video's unlikes is at least half of them.
//
// This keeps a backfill from bringing back the past of an erased video. There is no lasting list of erasures, and an
// erased video may have been liked again, so a total that is far too low is the only sign.
func (p *pass) totalIncludes(id likes.VideoID, all int64) (bool, error) {
	if p.header.IgnoreTotals {
		return true, nil
	}
	now := p.running
	if now.Video == "" {
		return false, nil
	}
	// A stored backfill may be older than a merge, which changes no history, but leaves a total of 0. An erasure leaves
	// no total at all.
	if mayInclude(now.Total, all) || p.stored && now.Total == 0 {
		return true, nil
	}
	sum, err := p.history.Sum(id, time.UnixMilli(0), p.closed, p.closed)
	if open := now.Windows[len(now.Windows)-1]; open.End.After(sum.To) {
		sum.Unlikes += open.Unlikes
	}
	return mayInclude(now.Total+int64(sum.Unlikes), all), err
}

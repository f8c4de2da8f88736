package status

import (
	"cmp"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"distributed-counter/counter/internal/cluster"
	"distributed-counter/counter/internal/reader"
	"distributed-counter/counter/internal/viewers"
	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/terminal"
)

// intentsWithin is how long an intent may wait before that is a problem. It allows for a takeover.
const intentsWithin = 2 * cluster.OverdueAfter

// viewerSight is what a look finds out about the stage VIEWER.
type viewerSight struct {
	*viewers.Topics
	tasks []viewerTask // by partition of the likes
	lost  *lostPairs   // nil unless pairs look lost
}

// viewerTask is how far a partition has come.
type viewerTask struct {
	position   *pairs.Position // nil if there is none that can be read
	unreadable *cluster.UnreadableError
	oldest     time.Time // of the first intent that waits; zero if none does
}

// findViewers adds the topics of viewers to a sight, if there are any.
func (f observer) findViewers(ctx context.Context, s *sight) error {
	t, err := viewers.Find(ctx, f.Cluster)
	if t == nil {
		return err
	}
	s.viewers = &viewerSight{Topics: t, tasks: make([]viewerTask, len(t.Pairs.Partitions))}
	if len(t.Intents.Partitions) > 0 {
		s.details[t.Intents.Topic] = t.Intents
	}
	if len(t.Pairs.Partitions) > 0 {
		s.details[t.Pairs.Topic] = t.Pairs
	}
	s.Topics += len(t.Names())
	return nil
}

// viewerProgress reads the position of each partition, and the first intent after it. It also looks for lost pairs.
func (f observer) viewerProgress(ctx context.Context, s *sight) error {
	v := s.viewers
	if v == nil {
		return nil
	}
	var reading errgroup.Group
	reading.SetLimit(cluster.Readers)
	for p := range int32(len(v.tasks)) {
		reading.Go(func() (err error) {
			t := &v.tasks[p]
			if *t, err = f.viewerTask(ctx, s.readable(v.Config.Pairs, p)); err != nil {
				return err
			}
			waiting := s.readable(v.Config.Intents, p)
			if next, known := v.next(p); known {
				waiting.From = max(waiting.From, next)
			} else if s.partial {
				return nil // the position may only be out of reach
			}
			t.oldest, err = f.firstTime(ctx, waiting)
			return err
		})
	}
	if err := reading.Wait(); err != nil {
		return err
	}
	v.lost = f.findLostPairs(ctx, s)
	return nil
}

// viewerTask reads the last position in a range of the likes.
func (f observer) viewerTask(ctx context.Context, r reader.Range) (viewerTask, error) {
	rec, err := f.Books().LastPosition(ctx, r, nil)
	if rec == nil || err != nil {
		return viewerTask{}, err
	}
	pos, err := pairs.ParsePosition(rec.Value)
	if err != nil {
		return viewerTask{unreadable: &cluster.UnreadableError{Record: rec, Err: err}}, nil
	}
	return viewerTask{position: &pos}, nil
}

// firstTime returns the timestamp of the first record of a range, or the zero time if none can be read.
func (f observer) firstTime(ctx context.Context, r reader.Range) (time.Time, error) {
	records := reader.Open(f.Kafka, f.Brokers, r)
	defer records.Close()
	first, err := records.Next(ctx)
	if _, bad := errors.AsType[*reader.UnreadableError](err); bad || errors.Is(err, io.EOF) {
		return time.Time{}, nil
	}
	if err != nil {
		return time.Time{}, cluster.UnlessDeleted(err)
	}
	return first[0].Timestamp, nil
}

// next returns the offset of the first intent that a partition has not handled, if its position says so.
func (v *viewerSight) next(partition int32) (offset int64, known bool) {
	if int(partition) >= len(v.tasks) {
		return 0, false
	}
	pos := v.tasks[partition].position
	if pos == nil || pos.Topic != hex.EncodeToString(v.Intents.ID[:]) {
		return 0, false
	}
	return pos.Next, true
}

// until returns the time up to which a task has handled all intents, or the zero time if that is not known.
func (v *viewerSight) until(t *Task, now time.Time) time.Time {
	if int(t.Partition) >= len(v.tasks) {
		return time.Time{}
	}
	if task := v.tasks[t.Partition]; !task.oldest.IsZero() || task.position == nil || t.HeldBack > 0 {
		return task.oldest
	}
	return now
}

func (v *viewerSight) summary() *Viewers {
	sum := &Viewers{Partitions: len(v.Intents.Partitions)}
	var all pairs.Dropped
	for _, t := range v.tasks {
		if t.position == nil {
			continue
		}
		sum.Pairs += t.position.Pairs
		sum.Erasing += len(t.position.Erasing)
		if d := t.position.Dropped; d != (pairs.Dropped{}) {
			all.Hourly, all.Total, all.Last = all.Hourly+d.Hourly, all.Total+d.Total, max(all.Last, d.Last)
			sum.Dropped = &Dropped{all.Hourly, all.Total, time.UnixMilli(all.Last).UTC()}
		}
	}
	return sum
}

// dropWarnings warns for a day after a limit has dropped a like.
func (s *sight) dropWarnings(warn adder) {
	const lasts = 24 * time.Hour
	d := s.viewers.summary().Dropped
	if d == nil || s.now().Sub(d.Last) > lasts {
		return
	}
	remedy := "look for a program that sends everybody's likes as those of one viewer"
	if d.Hourly > 0 {
		remedy = "if people reach the hourly limit, raise COUNTER_VIEWER_LIKES_PER_HOUR of the processors, or set it to 0"
	}
	warn(remedy+"; this warning ends at "+date(d.Last.Add(lasts)),
		"viewers at a limit have lost %s so far, the last at %s",
		terminal.Count(d.Hourly+d.Total, "like[s]"), date(d.Last))
}

// misfit returns what keeps tasks from working in the topics as they are, or nil.
func (v *viewerSight) misfit() *Problem {
	intents, likes := len(v.Intents.Partitions), len(v.Pairs.Partitions)
	resize := fmt.Sprintf("stop the processors, and run counter resize --viewers %d", max(intents, likes))
	switch {
	case intents == 0:
		return &Problem{
			fmt.Sprintf("topic %s is missing, so viewers cannot like", v.Config.Intents),
			"start or restart a processor with COUNTER_VIEWERS=on, which creates it; requests that were waiting are lost",
		}
	case likes == 0:
		return &Problem{
			fmt.Sprintf("topic %s is missing, which says who likes what", v.Config.Pairs),
			"keep " + v.Config.Intents + " and the data folders, and start the processors with COUNTER_VIEWERS=on: they write the viewers' likes back from their stores",
		}
	case intents != likes:
		return &Problem{fmt.Sprintf("topics %s and %s have %d and %d partitions, so viewers' requests wait: a resize is unfinished, or somebody has added partitions",
			v.Config.Intents, v.Config.Pairs, intents, likes), resize}
	}
	for _, t := range v.tasks {
		if t.unreadable != nil {
			return unusable(t.unreadable)
		}
		if t.position != nil && t.position.PairsID != "" && t.position.PairsID != hex.EncodeToString(v.Pairs.ID[:]) {
			return &Problem{
				fmt.Sprintf("topic %s is a copy of another topic, so viewers' requests wait", v.Config.Pairs),
				"stop the copying and all processors, and run counter adopt",
			}
		}
		if t.position != nil && t.position.Owners != likes {
			return &Problem{fmt.Sprintf("topic %s has %d partitions, but its likes are spread over %d, so viewers' requests wait: a resize is unfinished, or somebody has added partitions",
				v.Config.Pairs, likes, t.position.Owners), resize}
		}
	}
	return nil
}

// viewerProblems reports what holds up viewers' likes. None of it keeps other likes from being counted.
// If explained is set, another problem is reason enough for intents to wait.
func (s *sight) viewerProblems(add, warn adder, explained bool) {
	v := s.viewers
	if v == nil {
		return
	}
	if !s.partial {
		v.unfinished(warn, s.Erasures)
	}
	v.lost.report(add, warn)
	s.dropWarnings(warn)
	var state viewers.State
	for _, t := range v.tasks {
		state = append(state, t.position)
	}
	if !s.partial && v.lost == nil && !slices.Contains(state, nil) && !state.Recorded(s.counts()) {
		warn("once all processors are upgraded, run counter repair, which then changes no total",
			"the totals do not record yet which of their likes belong to viewers, so the audit cannot compare them with who likes what")
	}
	var oldest time.Time
	partition := 0
	for p, t := range v.tasks {
		if !t.oldest.IsZero() && (oldest.IsZero() || t.oldest.Before(oldest)) {
			oldest, partition = t.oldest, p
		}
	}
	overdue := !oldest.IsZero() && s.now().Sub(oldest) > intentsWithin
	stage := s.stages[len(s.stages)-1]
	nobody := len(s.Processors) > 0 && stage.members == 0 && !stage.unknown
	const switchOn = "start processors with COUNTER_VIEWERS=on"
	switch misfit := cmp.Or(v.misfit(), s.lostEnd()); {
	case misfit != nil:
		add(misfit.Remedy, "%s", misfit.What)
	case nobody && overdue:
		add(switchOn, "no processor handles viewers' likes, which have waited since %s", clock(oldest))
	case nobody:
		warn(switchOn+", unless viewers are meant to be off", "no processor handles viewers' likes")
	case overdue && !explained:
		add("read the log of its processor, which may be restoring its store; if viewers' requests come faster than they are handled, add processors",
			"viewers' likes in %s/%d have waited since %s", v.Config.Intents, partition, clock(oldest))
	}
}

// unfinished warns of what a command has begun, and not ended. The command may still be running. It leaves out
// the videos that the eraser will finish.
func (v *viewerSight) unfinished(warn adder, e *Erasures) {
	closed, done := make(map[string]bool), make(map[string]int)
	for _, t := range v.tasks {
		if t.position == nil {
			continue
		}
		for _, c := range t.position.Closed {
			if !e.waits(c.Video) {
				closed[terminal.Quote(c.Video)] = true
			}
		}
		for _, i := range t.position.Imports {
			if n := done[i.ID]; i.Done {
				done[i.ID] = n + 1
			} else {
				done[i.ID] = n
			}
		}
	}
	const named = 3
	if videos := slices.Sorted(maps.Keys(closed)); len(videos) > 0 {
		if len(videos) > named {
			videos = append(videos[:named], fmt.Sprintf("and %d more", len(closed)-named))
		}
		warn("if counter erase is no longer running, run it again for these videos",
			"viewers cannot like videos that are being erased: %s", strings.Join(videos, ", "))
	}
	for _, id := range slices.Sorted(maps.Keys(done)) {
		if done[id] < len(v.tasks) {
			warn(viewers.FinishImport, "import %s has added only a part of its likes", id)
		}
	}
}

// viewerMisfits is the part of [Misfits] that does not depend on the topics' settings.
func (f observer) viewerMisfits(ctx context.Context, t *viewers.Topics) ([]Problem, error) {
	ranges, err := t.PairRangesCutShort(ctx)
	if err != nil {
		return nil, err
	}
	v := viewerSight{Topics: t}
	if len(ranges) > 0 { // a resize changes this position last
		first, err := f.viewerTask(ctx, ranges[0])
		if err != nil {
			return nil, err
		}
		v.tasks = append(v.tasks, first)
	}
	if misfit := v.misfit(); misfit != nil {
		return []Problem{*misfit}, nil
	}
	return nil, nil
}

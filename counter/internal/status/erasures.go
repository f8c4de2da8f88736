package status

import (
	"cmp"
	"context"
	"errors"
	"time"

	"distributed-counter/counter/internal/cluster"
	"distributed-counter/counter/internal/eraser"
	"distributed-counter/internal/terminal"
)

// Erasures describes the requests of POST /erasures that are not carried out yet.
type Erasures struct {
	Videos  int       `json:"videos"`
	Since   time.Time `json:"since,omitzero"` // when the oldest request came
	Erasers int       `json:"erasers"`        // how many run

	videos  map[string]bool
	stalled time.Time // see [eraser.Queue.Stalled]
}

// waits reports whether the eraser will erase a video. e may be nil.
func (e *Erasures) waits(video string) bool { return e != nil && e.videos[video] }

// erasures finds the erasers' trouble, and the waiting requests if the fleet has their topic.
func (f observer) erasures(ctx context.Context, s *sight) error {
	members, noMembers := f.Members(ctx, eraser.Group(&f.Config))
	s.eraserTrouble = eraser.Trouble(members)
	q, err := eraser.Read(ctx, f.Cluster)
	if errors.Is(err, eraser.ErrNoTopic) { // a fleet without an eraser grants no right on its group either
		return nil
	}
	if err := cmp.Or(err, noMembers); err != nil {
		return err
	}
	videos, since := q.Waiting()
	s.Erasures = &Erasures{
		Videos: len(videos), Since: since, Erasers: len(members), videos: videos, stalled: q.Stalled(),
	}
	return nil
}

// erasureProblems reports an eraser that has no topic, and requests that have waited too long.
func (s *sight) erasureProblems(add adder) {
	const remedy = "remove that cause, and the eraser goes on"
	e := s.Erasures
	if e == nil && s.eraserTrouble != "" {
		add(remedy, "the eraser cannot work: %s", s.eraserTrouble)
	}
	if e == nil || e.Videos == 0 {
		return
	}
	waited := s.now().Sub(e.stalled)
	what := terminal.Count(int64(e.Videos), "video[s] [has|have]") + " waited for erasure since " + clock(e.Since)
	unfinished := eraser.Unfinished(s.counts(), s.place)
	switch {
	case e.Erasers == 0 && waited > 2*cluster.OverdueAfter:
		add(startEraser(s.place), "%s, and no eraser is running", what)
	case waited <= eraser.Patience(s.cfg), len(s.Blocking) > 0:
	case unfinished != nil && !s.partial:
		add("finish or end that command, and the eraser goes on", "%s, because %v", what, unfinished)
	case s.eraserTrouble != "":
		add(remedy, "%s: %s", what, s.eraserTrouble)
	default:
		add("read the log of counter eraser, which says why", "%s", what)
	}
}

func startEraser(at cluster.Place) string {
	if at.OneServer {
		return "run sudo likes start; if that does not help, read sudo likes logs"
	}
	return "start counter eraser, or read its log if it runs: see docs/reference/maintenance.md#run-the-eraser"
}

package status

import (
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

	videos map[string]bool
}

// waits reports whether the eraser will erase a video. e may be nil.
func (e *Erasures) waits(video string) bool { return e != nil && e.videos[video] }

// erasures finds the waiting requests, if the fleet has their topic.
func (f observer) erasures(ctx context.Context, s *sight) error {
	q, err := eraser.Read(ctx, f.Cluster)
	if errors.Is(err, eraser.ErrNoTopic) {
		return nil
	}
	if err != nil {
		return err
	}
	members, err := f.Members(ctx, eraser.Group(&f.Config))
	if err != nil {
		return err
	}
	videos, since := q.Waiting()
	s.Erasures = &Erasures{Videos: len(videos), Since: since, Erasers: len(members), videos: videos}
	return nil
}

// erasureProblems reports requests that have waited too long.
func (s *sight) erasureProblems(add adder) {
	e := s.Erasures
	if e == nil || e.Videos == 0 {
		return
	}
	// A request may just miss a round, which takes a pane or two for each 500 videos, and then meet one that fails.
	patience := 2*s.cfg.EraserInterval + 8*s.cfg.FinalWithin()
	waited := s.now().Sub(e.Since)
	what := terminal.Count(int64(e.Videos), "video[s] [has|have]") + " waited for erasure since " + clock(e.Since)
	unfinished := eraser.Unfinished(s.counts(), s.place)
	switch {
	case e.Erasers == 0 && waited > 2*cluster.OverdueAfter:
		add(startEraser(s.place), "%s, and no eraser is running", what)
	case waited <= patience, len(s.Blocking) > 0:
	case unfinished != nil && !s.partial:
		add("finish or end that command, and the eraser goes on", "%s, because %v", what, unfinished)
	default:
		add("read the log of counter eraser, which says why", "%s", what)
	}
}

func startEraser(at cluster.Place) string {
	if at.OneServer {
		return "run sudo systemctl restart likes-eraser"
	}
	return "start counter eraser: see docs/reference/erasures.md#run-the-eraser"
}

package audit

import (
	"context"
	"time"

	"distributed-counter/counter/internal/books"
	"distributed-counter/internal/format/record"
)

// ViewersReport is the result of [Viewers]. It is a proof if there are no Findings, and no video is Undecided.
type ViewersReport struct {
	Pairs     int64 `json:"pairs"`
	Viewers   int64 `json:"viewers"`   // who have a pair
	Anonymous int64 `json:"anonymous"` // the other likes: those in the totals that belong to no pair
	Foreign   int64 `json:"foreign"`   // records in the topic of pairs that cannot be parsed
	// Videos is how many videos have pairs or a total. Each of them is Equal, Undecided, Changing or a finding.
	Videos int64 `json:"videos"`
	Equal  int64 `json:"equal"`
	// Undecided videos exist only until the viewers' shares are recorded: their totals differ from their pairs.
	Undecided     int64     `json:"undecided"`
	UndecidedList []Finding `json:"undecided_list"` // the first thousand
	// Changing videos were being erased during the audit, and were not compared.
	Changing int64         `json:"changing"`
	Findings int           `json:"findings"`
	List     []Finding     `json:"list"` // the first thousand findings
	Took     time.Duration `json:"took_ns"`

	balance       books.Balance
	contradiction error
	misplacement  error
}

// BalanceOf returns the balance of the videos in a report.
func BalanceOf(r *ViewersReport) *books.Balance { return &r.balance }

// ContradictionOf returns what [books.Books.Contradiction] does.
func ContradictionOf(r *ViewersReport) error { return r.contradiction }

// MisplacementOf returns an error with the remedy if some pairs are [Misplaced].
func MisplacementOf(r *ViewersReport) error { return r.misplacement }

// Viewers checks, on a running counter, that the viewers' share of each video's total equals its pairs.
// It changes nothing, and ignores Config.Since and Config.Until. An error means that there is no result.
func Viewers(ctx context.Context, cfg Config) (*ViewersReport, error) {
	began := time.Now()
	a, err := newAuditor(cfg)
	if err != nil {
		return nil, err
	}
	defer a.close()
	var found, undecided findings
	b, err := books.Read(ctx, a.source, books.Options{
		Pairs: cfg.Topics.Pairs, Progress: cfg.Progress, OnFault: func(f books.Fault) { found.add(findingOf(f)) },
	})
	if err != nil {
		return nil, err
	}
	defer b.Close()
	r := &ViewersReport{
		Pairs: b.Pairs, Viewers: b.Viewers, Foreign: b.Foreign,
		contradiction: b.Contradiction(), misplacement: b.Misplacement(),
	}
	err = b.Each(func(a books.Account) error {
		r.Videos++
		r.balance.Add(a)
		differs, list := Finding{What: PairsOff, Video: a.Video, By: b.Off(a), pane: record.Never}, &found
		if !b.Recorded && differs.By == 0 {
			differs.By, list = a.Total-a.Pairs, &undecided
		}
		switch r.Anonymous += b.Other(a); {
		case a.Erased:
			r.Changing++
		case differs.By == 0:
			r.Equal++
		default:
			list.add(differs)
		}
		return ctx.Err()
	})
	if err != nil {
		return nil, err
	}
	r.Undecided, r.UndecidedList = int64(undecided.count), undecided.sorted(0)
	r.Findings, r.List, r.Took = found.count, found.sorted(0), time.Since(began)
	return r, nil
}

func findingOf(f books.Fault) Finding {
	switch f.Kind {
	case books.PositionOff:
		return Finding{What: PositionOff, Video: f.Where, By: f.By, pane: record.Never}
	case books.TallyOff:
		return Finding{What: TallyOff, Viewer: f.Where, By: f.By, pane: record.Never}
	default:
		return Finding{What: Misplaced, Viewer: f.Where, By: f.By, pane: record.Never}
	}
}

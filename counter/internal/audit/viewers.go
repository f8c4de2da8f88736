package audit

import (
	"context"
	"time"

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

	balance       Balance
	contradiction error
	misplacement  error
}

// BalanceOf returns the balance of the videos in a report.
func BalanceOf(r *ViewersReport) *Balance { return &r.balance }

// ContradictionOf returns what [Books.Contradiction] does.
func ContradictionOf(r *ViewersReport) error { return r.contradiction }

// MisplacementOf returns an error with the remedy if some pairs are [Misplaced].
func MisplacementOf(r *ViewersReport) error { return r.misplacement }

// Viewers checks, on a running counter, that the viewers' share of each video's total equals its pairs.
// It changes nothing, and ignores Config.Since and Config.Until. An error means that there is no result.
func Viewers(ctx context.Context, cfg Config) (*ViewersReport, error) {
	began := time.Now()
	b, err := ReadBooks(ctx, cfg, nil)
	if err != nil {
		return nil, err
	}
	defer b.Close()
	var undecided findings
	r := &b.report
	err = b.Each(func(a Account) error {
		r.Videos++
		r.balance.Add(a)
		differs, list := Finding{What: PairsOff, Video: a.Video, By: b.Off(a), pane: record.Never}, &b.findings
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
	r.Findings, r.List, r.Took = b.findings.count, b.findings.sorted(0), time.Since(began)
	return r, nil
}

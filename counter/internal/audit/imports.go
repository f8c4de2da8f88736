package audit

import (
	"context"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/counter/internal/reader"
	"distributed-counter/internal/format/record"
)

// jumps describes the final counts of a video whose totals do not follow from the previous ones.
type jumps struct {
	first Finding
	sum   int64
	last  int64 // the pane of the video's last final count

	explained bool
	compared  bool // the changelog had the record of the last final count, so later records add nothing
}

// jump notes by how much a video's total in a pane is off, which may be 0. An import may be the reason.
func (l *ledger) jump(video uint32, pane, by int64) {
	id := l.names[video]
	j := l.jumps[id]
	switch {
	case j != nil:
		j.sum, j.last = j.sum+by, pane
	case by == 0:
	case l.jumps == nil:
		l.found(cell{video, 0, pane}, TotalOff, by)
	default:
		first := Finding{What: TotalOff, Video: id, Window: windows[0].name, pane: pane, By: by}
		l.jumps[id] = &jumps{first: first, sum: by, last: pane}
	}
}

// explain compares the jumps with a video's record in the changelog. The amounts can be compared only if the
// audit has seen all final counts of the video, since the record does not say when its totals were imported.
func (j *jumps) explain(p *record.Published, earlier bool) {
	if j.compared {
		return
	}
	j.explained, j.compared = p.HasImport, p.Newest == j.last
	if want := p.Imported - p.ImportedSince; p.HasImport && !earlier && j.compared && j.sum != want {
		j.explained, j.first.By = false, j.sum-want
	}
}

// explainJumps reports the jumps that no import explains.
func (a *auditor) explainJumps(ctx context.Context, l *ledger) error {
	if len(l.jumps) == 0 {
		return nil
	}
	changelog, err := a.used(ctx, a.cfg.Topics.Changelog)
	if err != nil {
		return err
	}
	for _, r := range changelog {
		err := reader.All(ctx, a.cfg.Kafka, a.cfg.Brokers, r, func(rec *kgo.Record) error {
			j := l.jumps[string(rec.Key)]
			if j == nil {
				return nil
			}
			if p, err := record.ParsePublished(rec.Value); err == nil {
				j.explain(&p, l.earlier)
			} else if record.IsErasure(rec) {
				l.erase(string(rec.Key))
			}
			return nil
		})
		if err != nil {
			return err
		}
	}
	for id, j := range l.jumps {
		if !j.explained && !l.erased[id] {
			l.findings.add(j.first)
		}
	}
	return nil
}

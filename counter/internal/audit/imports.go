package audit

import (
	"context"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/format/record"
)

// jumps describes the final counts of a video whose totals do not follow from the previous ones.
type jumps struct {
	pane, by int64 // of the first jump
	sum      int64

	seen      bool
	explained bool
	compared  bool // the changelog had the record of the last final count, so later records add nothing
}

// jump notes by how much a video's total in a pane is off, which may be 0. An import may be the reason.
func (l *ledger) jump(v *video, pane, by int64) {
	switch {
	case by == 0:
	case v.jumps.seen:
		v.jumps.sum += by
	case l.imports:
		v.jumps = jumps{seen: true, pane: pane, by: by, sum: by}
		l.jumped = true
	default:
		l.found(v.cell(0, pane), TotalOff, by)
	}
}

// explain compares the jumps with a video's record in the changelog. The amounts can be compared only if the
// audit has seen all final counts of the video, since the record does not say when its totals were imported.
func (v *video) explain(p *record.Published, earlier bool) {
	j := &v.jumps
	if j.compared {
		return
	}
	j.explained, j.compared = p.HasImport, p.Newest == v.last
	if want := p.Imported - p.ImportedSince; p.HasImport && !earlier && j.compared && j.sum != want {
		j.explained, j.by = false, j.sum-want
	}
}

// explainJumps reports the jumps that no import explains.
func (a *auditor) explainJumps(ctx context.Context, l *ledger) error {
	if !l.jumped {
		return nil
	}
	changelog, err := a.source.UsedRangesCutShort(ctx, a.cfg.Topics.Changelog)
	if err != nil {
		return err
	}
	for _, r := range changelog {
		err := a.source.Read(ctx, r, func(rec *kgo.Record) error {
			v := l.find(rec.Key)
			if v == nil || !v.jumps.seen {
				return nil
			}
			if p, err := record.ParsePublished(rec.Value); err == nil {
				v.explain(&p, l.earlier)
			} else if record.IsErasure(rec) {
				l.erase(string(rec.Key))
			}
			return nil
		})
		if err != nil {
			return err
		}
	}
	for v := range l.videos.all() {
		if j := v.jumps; j.seen && !j.explained {
			l.found(v.cell(0, j.pane), TotalOff, j.by)
		}
	}
	return nil
}

package judge

import (
	"fmt"

	"distributed-counter/internal/format/record"
)

// recounts checks I5.
func (l *Ledger) recounts() string {
	for _, f := range l.folds {
		l.recountRepartition(f)
		for s, covered := range f.covered {
			// The markers of VIEWER's transactions lie beyond the last like.
			if covered < l.read[s] || covered > l.read[s] && !l.cfg.hasViewers() {
				l.faults.add(5, "repartition partition %d covers ingestion partition %d up to offset %d, want %d",
					f.partition, s, covered, l.read[s])
			}
		}
	}
	l.recountLikes()
	l.recountChangelog()
	return fmt.Sprintf("the published counts equal both recounts; the repartition topic has %d pairs of "+
		"a video and a pane, and the ingestion topic has %d", l.cells(), len(l.likes))
}

func (l *Ledger) cells() (n int) {
	for _, f := range l.folds {
		n += len(f.counted)
	}
	return n
}

// recountRepartition compares the published final records with the records that are
// expected from the recount of one repartition partition.
func (l *Ledger) recountRepartition(f *partitionFold) {
	want := f.expected()
	for k, w := range want {
		got, there := l.finals[k]
		switch {
		case !there:
			l.faults.add(5, "%s: no final record, want count %d", l.name(k), w.Count)
		case got.Count != w.Count || got.Late != w.Late || got.Unlikes != w.Unlikes || got.Total != w.Total:
			l.faults.add(5, "%s: count %d late %d unlikes %d total %d, want %d, %d, %d, %d",
				l.name(k), got.Count, got.Late, got.Unlikes, got.Total, w.Count, w.Late, w.Unlikes, w.Total)
		}
	}
	for k, got := range l.finals {
		if _, called := want[k]; !called && l.cfg.owner(k.video) == f.partition {
			l.faults.add(5, "%s: there is a final record with count %d, but the repartition topic yields none",
				l.name(k), got.Count)
		}
	}
	if !f.finished() {
		l.faults.add(5, "repartition partition %d: the frontier, %s, has not passed all likes", f.partition, l.cfg.start(f.frontier))
	}
}

// recountLikes compares both the repartition topic and the final records with the
// likes in the ingestion topic.
func (l *Ledger) recountLikes() {
	inLog := make(map[cell]record.Count)
	ownLate := make(map[cell]uint64)
	for _, f := range l.folds {
		for c, n := range f.own {
			sum := inLog[c]
			sum.Add(n)
			inLog[c] = sum
		}
		for c, n := range f.ownLate {
			ownLate[c] += n
		}
	}
	for c, n := range l.likes {
		if inLog[c] != n {
			l.faults.add(5, "%s in the pane from %s: the ingestion topic has %+v, but the repartition topic has %+v", c.video, l.cfg.start(c.pane), n, inLog[c])
		}
	}
	for c, n := range inLog {
		if _, there := l.likes[c]; !there {
			l.faults.add(5, "%s in the pane from %s: the ingestion topic has no likes, but the repartition topic has %+v", c.video, l.cfg.start(c.pane), n)
		}
	}
	for k, f := range l.finals {
		var likes, late uint64
		for p := k.first; p < k.first+windows[k.window].panes; p++ {
			likes += l.likes[cell{k.video, p}].Likes
			late += ownLate[cell{k.video, p}]
		}
		if f.Count-f.Late != likes-late {
			l.faults.add(5, "%s: %d likes were counted as not late, want %d (%d likes minus %d late ones)",
				l.name(k), f.Count-f.Late, likes-late, likes, late)
		}
	}
}

// recountChangelog compares the newest changelog record and the newest running
// total of each video with the recount. Both must be right, since stores are
// restored from the changelog, and viewers see the running totals.
func (l *Ledger) recountChangelog() {
	for _, f := range l.folds {
		want := make(map[string]record.Published)
		for c, n := range f.counted {
			p, known := want[c.video]
			if !known || c.pane > p.Newest {
				p.Newest = c.pane
			}
			p.Ever.Likes += n.Likes
			p.Ever.Unlikes += n.Unlikes
			want[c.video] = p
		}
		for video, p := range want {
			p.Last, p.Share = p.Newest, f.shares[video]
			for i := range p.Counts {
				p.Counts[i] = f.counted[cell{video, p.Newest - int64(i)}]
			}
			if got := l.published[video]; got != p {
				l.faults.add(5, "%s: the changelog has %+v, want %+v", video, got, p)
			}
			if got := l.totals[video]; got != p.Ever.Net() {
				l.faults.add(5, "%s: the last running total is %d, want %d", video, got, p.Ever.Net())
			}
		}
		l.checkPosition(f)
	}
}

// checkPosition checks that the newest position was not beyond the frontier when it was written.
func (l *Ledger) checkPosition(f *partitionFold) {
	got := l.positions[f.partition]
	if got.Published == record.Never {
		return
	}
	if due, passed := f.due(got.Published - 1); !passed || got.at.Before(due) {
		l.faults.add(5, "repartition partition %d: published up to pane %d at %v, before the frontier was there",
			f.partition, got.Published, got.at)
	}
}

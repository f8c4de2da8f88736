package ledger

import (
	"slices"

	"distributed-counter/internal/format/pairs"
)

// purge is a scan for the pairs of closed videos. After a crash, it begins again.
type purge struct {
	videos []string // empty if no scan is under way
	cursor []byte
}

func (l *Ledger) close(video string) {
	switch {
	case l.closed[video]:
	case len(l.pos.Closed) == pairs.MaxClosed:
		l.count(Full)
	default:
		l.closed[video] = true
		l.pos.Closed = append(l.pos.Closed, pairs.Closed{Video: video})
	}
}

func (l *Ledger) open(video string) {
	delete(l.closed, video)
	l.pos.Closed = slices.DeleteFunc(l.pos.Closed, func(c pairs.Closed) bool { return c.Video == video })
}

// waits reports whether an entry opens a video that still has pairs.
func (l *Ledger) waits(e *Entry) bool {
	return e.Op == pairs.Open && slices.Contains(l.pos.Closed, pairs.Closed{Video: e.Video})
}

// beginPurge is called while nothing is uncommitted, so that the scan finds every pair.
func (l *Ledger) beginPurge() {
	if l.Purging() {
		return
	}
	for _, c := range l.pos.Closed {
		if !c.Purged {
			l.purge.videos = append(l.purge.videos, c.Video)
		}
	}
}

// Purging reports whether [Ledger.Purge] has work. A purge begins once the Close is committed.
func (l *Ledger) Purging() bool { return len(l.purge.videos) > 0 }

// Purge looks at n more rows, and removes the pairs of closed videos among them, without unlikes.
func (l *Ledger) Purge(n int) error {
	found, next, err := l.rows.committed.Scan(l.purge.cursor, n, l.purge.videos)
	if err != nil {
		return err
	}
	if err := l.drop(found); err != nil {
		return err
	}
	if l.purge.cursor = next; next != nil {
		return nil
	}
	for i, c := range l.pos.Closed {
		l.pos.Closed[i].Purged = c.Purged || slices.Contains(l.purge.videos, c.Video)
	}
	l.purge, l.dirty = purge{}, true
	return nil
}

// purgeViewer does the work of the purge for one viewer, ahead of the scan.
func (l *Ledger) purgeViewer(viewer string) error {
	var rows []pairs.Row
	for _, c := range l.pos.Closed {
		if !c.Purged {
			rows = append(rows, pairs.Row{Viewer: viewer, Video: c.Video})
		}
	}
	return l.drop(rows)
}

// drop removes those of the pairs that exist.
func (l *Ledger) drop(rows []pairs.Row) error {
	places, err := l.rows.loadPairs(rows)
	for _, row := range places {
		if err != nil || !l.rows.rows[row].Exists {
			continue
		}
		if err = l.keepTally(l.rows.links[row].tally); err == nil {
			l.remove(row)
		}
	}
	return err
}

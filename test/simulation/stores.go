package simulation

import (
	"maps"
	"reflect"
	"time"

	"distributed-counter/likes"
	"distributed-counter/processor/state"
	"distributed-counter/processor/window"
)

// compareStores checks the last part of the invariant I5. It starts a processor with empty disks,
// which restores its stores from the changelog. The restored stores must equal the stores that
// the other processors have kept. Those processors must have stopped before the call.
func (w *world) compareStores() {
	if w.rebuilt {
		// The comparison needs the totals from a recount of the repartition topic. After processors have
		// rebuilt a lost topic, that recount is not reliable.
		return
	}
	kept := w.newestStores()
	w.newHosts(1)
	fresh := w.hosts[len(w.hosts)-1]
	fresh.start()
	time.Sleep(12*time.Second + w.plan.start()) // let it join the groups of both stages and restore its stores
	w.readAllPairs()
	fresh.stop()
	o := recountRepartition(w.observer.snapshot(), w.topics.Repartition, w.plan.pane)
	for p := range w.plan.repartitionPartitions {
		if kept[p] == nil {
			continue // no host has a store of this partition
		}
		w.compareStore(p, kept[p], fresh.disks[p], o)
	}
}

// newestStores returns the disk with the newest store of each partition.
func (w *world) newestStores() map[int]*state.Disk {
	newest, heads := make(map[int]*state.Disk), make(map[int]int64)
	for _, h := range w.hosts {
		for p, d := range h.disks {
			s, err := d.Open()
			if err != nil {
				continue // the store is damaged
			}
			if head, ok, err := s.Head(); err == nil && ok && head.Changelog > heads[p] {
				newest[p], heads[p] = d, head.Changelog
			}
			_ = s.Close()
		}
	}
	return newest
}

func (w *world) compareStore(p int, kept, fresh *state.Disk, o *oracle) {
	a, err := kept.Open()
	if err != nil {
		w.addViolation("I5: cannot open the kept store of partition %d: %v", p, err)
		return
	}
	defer a.Close()
	b, err := fresh.Open()
	if err != nil {
		w.addViolation("I5: cannot open the restored store of partition %d: %v", p, err)
		return
	}
	defer b.Close()
	var ids []string
	for _, v := range o.sortedVideos() {
		if o.home[v] == int32(p) {
			ids = append(ids, v)
		}
	}
	was, is := make([]window.Video, len(ids)), make([]window.Video, len(ids))
	if err := a.Videos(ids, was); err != nil {
		w.addViolation("I5: read the kept store of partition %d: %v", p, err)
	}
	if err := b.Videos(ids, is); err != nil {
		w.addViolation("I5: read the restored store of partition %d: %v", p, err)
	}
	for i, v := range ids {
		if !reflect.DeepEqual(was[i], is[i]) || is[i].Total() != o.videos[v].total() && !w.drifts(v) {
			w.addViolation("I5: video %q is %+v in the kept store, and %+v in the store restored from the changelog; "+
				"want equal values with the total %d",
				v, was[i], is[i], o.videos[v].total())
		}
	}
	head, _, _ := b.Head()
	for q := head.Position.Published - likes.LongestWindow; q < head.Position.Published; q++ {
		if x, y := rows(a.Pane(q, "")), rows(b.Pane(q, "")); !maps.Equal(x, y) {
			w.addViolation("I5: pane %d of partition %d is %v in the kept store, "+
				"but %v in the store restored from the changelog", q, p, x, y)
		}
	}
	w.counters.add("kept stores compared with a newly restored store")
}

// row is a row of a pane, without the id of the video.
type row struct {
	count window.Count
	total int64
}

func rows(r window.Rows) map[string]row {
	out := make(map[string]row)
	for r.Next() {
		out[string(r.Row().ID)] = row{r.Row().Count, r.Row().Total}
	}
	_ = r.Close()
	return out
}

// Package resize changes the number of repartition partitions while all processors are
// stopped. Kafka can neither remove partitions from a topic nor move records between
// partitions, so the repartition topic, its changelog and the running counts are
// copied, deleted, created again, and filled from the copy:
//
//	copy ──► complete ──► delete, create, fill ──► delete the copy
//	 │           │
//	 │           └ From here on, the copy has everything. After an interruption,
//	 │             the next command resumes here, and may ask for any number of partitions.
//	 └ While the copy is incomplete, the old topics are unchanged. After an
//	   interruption, the next command deletes the copy and starts over.
//
// The copy is kept in a topic of its own. No processor starts while that topic exists.
//
// Callers need not care about the copy, or about what a crash leaves behind:
// the next plan finishes the change or undoes it. [window.Resize] divides the
// likes that are not published yet.
//
// The copy's last record is the commit point. Each unpublished like keeps its pane, and each chain goes on. Resize
// commands fence each other, so a suspended one can do no harm when it wakes up.
//
// Counting the likes again instead would miss expired likes, and move late ones. Rebuilding the running counts from
// the changelog would show clients totals of 0 meanwhile. Publishing the due panes here would need a second
// implementation of publishing.
package resize

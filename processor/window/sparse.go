package window

import "slices"

// A sparse commit leaves out the repartition partitions for which it has no sums. The chain of such a partition then
// lags: it ends before the position's place, and its next batch begins at that end. So COUNT still notices each gap.
//
// A partition that lags lacks nothing that a count depends on:
//
//   - No like between its end and the position belongs to it.
//   - Its watermark lies in the same pane as the position's, so all partitions have the same frontier.
//   - It has the position's [Origin], so [Resume] maps its end to the right record.
//   - No repeat between its end and the position would count if keys expired by its watermark. They do in an earlier
//     release, which reads that range again.
//
// A commit that could break the last three rules writes to all partitions, and so levels the chains.
//
// Say a partition got its last sums when the task had read up to offset 100, and gets the next ones at 250. That batch
// then covers 100 to 250. A task also levels the chains when it starts or stops, and after rare events such as a dead
// letter.

// FlushSparse is like Flush, but returns no batch for a repartition partition without sums, unless that partition has
// to learn something else. The transaction must also store [Combiner.Lags], for CombinerConfig.Lags of a successor.
func (c *Combiner) FlushSparse(partitions int) Commit {
	return c.flush(partitions, c.mustLevel(partitions))
}

func (c *Combiner) mustLevel(partitions int) bool {
	switch {
	case partitions != c.announced: // also in the first commit, whose grace may differ from the predecessor's
		return true
	case c.resume != nil:
		return true
	case c.lateRepeat:
		return true
	case c.pos.Origin() != c.flushed.Origin():
		return true
	}
	return c.passedPane()
}

// Lags returns, for each repartition partition, by how many places its chain ends before the position of the last
// commit. It returns nil if all chains are level. The caller must not change the result.
func (c *Combiner) Lags() []int64 { return c.lags }

// lag returns the lag of one repartition partition.
func (c *Combiner) lag(partition int) int64 {
	if c.lags == nil {
		return 0
	}
	return c.lags[partition]
}

// lagsAfter returns the lags once the batches of the present commit are written.
func (c *Combiner) lagsAfter(batches [][][]byte) (lags []int64) {
	for q := range batches {
		if batches[q] != nil {
			continue
		}
		if lags == nil {
			lags = make([]int64, len(batches))
		}
		lags[q] = c.lag(q) + c.pos.Chain() - c.flushed.Chain()
	}
	return lags
}

// Level prepares a [Resize] after a task was killed between sparse commits. It moves the chains of an ingestion
// partition to that task's position, as its next commit would have. A chain that does not end where its lag says has
// lost batches. It stays where it is, so that Resize refuses. The lags are nil if the caller has checked that before.
func Level(from []*Unpublished, ingestion int, pos IngestionPosition, lags []int64) {
	var chains []*IngestionProgress
	var watermarks []int64
	for q, u := range from {
		all := u.counter.progress.Ingestion
		if ingestion >= len(all) || all[ingestion].Origin != pos.Origin() {
			continue
		}
		chain := &all[ingestion]
		if lag := pos.Chain() - chain.Next; lags == nil && lag >= 0 || lags != nil && lag == lags[q] {
			chains = append(chains, chain)
			watermarks = append(watermarks, chain.Watermark)
		}
	}
	for _, chain := range chains {
		chain.Next = pos.Chain()
		chain.Watermark = slices.Max(watermarks)
	}
}

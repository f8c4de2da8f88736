// Package window is the core of the processor: the state machines that count.
// It performs no I/O and has no clock, goroutine or logger. Its caller reports
// what happened (a record was read, a transaction was committed) and gets back,
// as data, what to write.
//
// The package hides how likes become panes, how panes become windows, when
// a window is due, what must be remembered to repeat this work after a
// crash, and how the internal records are encoded.
//
// There are two state machines, one for each stage of the processor.
//
// A [Combiner] belongs to PARTITION. It sums the likes of one ingestion
// partition per pane and video, and keeps the partition's watermark. This loop drives it:
//
//	c := window.NewCombiner(cfg, position)
//	for {
//		for each record read at c.Next() or after {
//			c.ReadEpoch(epoch)              // if it differs from the previous record's epoch
//			c.Add(offset, eventTime, value) // on an error, write a dead letter
//		}
//		if the partition has been read to its end {
//			c.AdvanceWatermark(clock - idleLimit)
//		}
//		if c.Dirty() {
//			commit := c.Flush(partitions)
//			write commit.Batches and commit.Position in one transaction;
//			unless it is known to have committed, drop c and start over
//		}
//	}
//
// A [Counter] belongs to COUNT. It reads the [Batch] values that combiners wrote
// to one partition of the repartition topic, folds them into panes, and plans
// what to publish. This loop drives it:
//
//	c := window.NewCounter(position)
//	for {
//		for each record read at c.Next() or after {
//			c.Fold(offset, value) // on an error, go on with the next record
//		}
//		if c.Full() && !c.Pack() {
//			go on with c.Successor()
//		}
//		if chunk, _ := c.Plan(table, limit); chunk != nil {
//			write chunk.Panes, .Running and .Position in one transaction;
//			unless it is known to have committed, drop c and start over
//			c.Apply(chunk)
//		} else if c.HasRunning() {
//			write c.TakeRunning(table, limit) in one transaction
//		}
//	}
//
// A standby task also calls Fold. Instead of publishing, it calls Follow with the positions
// that the active task has committed. A counter reads what has been published from the store,
// through the interface [Table]. The package example runs the second loop on three batches.
//
// # Encodings
//
// The encodings of sums, videos and positions are here, because only the core may change those values, and a package
// of their own would have to export the methods that do. Likes and unlikes are two sums, since one signed sum could
// not tell 5 likes and 2 unlikes from 3 likes. They share a topic, since two topics would need two positions that
// agree.
package window

// Package feed keeps the newest counts of every video: it reads the topics that
// the processors publish and passes each change on to an [Audience].
//
// Callers need not know anything about Kafka. The feed finds the partitions, decides where
// reading begins, and waits while Kafka or the topics are missing. The feed reads all partitions
// without a consumer group, so that every replica of the gateway holds all counts.
//
//	video_likes_live          compacted, read from its start: running counts and totals
//	video_aggregations_1…10   read from 30 panes ago onward: final counts
//
// At first, the feed passes nothing on until it has read every partition up to the end
// offset that the partition had when the feed started. After that, it passes on each change
// at once. If one read has several changes of a video, the feed leaves out the outdated
// ones. It passes on the newest running counts, every recent final count (see
// [Feed.Recent]), and the newest of the older final counts for each window length. After an outage, a processor
// publishes several windows at once, and clients need them all.
//
// Running counts go first. The final counts of a large window take the time that is left, so the history may lag
// behind the totals: see [Feed.Status]. If the store refuses the history's rows, the audience still gets all
// counts, and the history catches up from Kafka afterwards.
//
// # Parts
//
// One goroutine reads, and takes the snapshot for each save, so a save has exactly the records before its offsets.
// Another goroutine writes it. Meanwhile the first takes only running counts, so the history needs no snapshot. The
// parts are:
//
//	cursor    owns the offsets, and says in which phase the reading is
//	intake    turns a record into counts, history and a change for the audience
//	saver     writes the disk, and says what the disk holds
//	backfill  reads, with a second client, the final counts that only the history lacks
//
// A bad disk costs only new history. While it refuses writes, the counts stay in memory, and the cursor remembers what
// the history has missed. While it cannot be opened, a history in memory stands in for its own.
//
// The packages counts and history hold what the feed has read, resume decides what becomes of a store, freshness finds
// out how complete all that is, and status says so. Package past adds the likes of "counter backfill" to the history.
//
// # Memory
//
// A video takes about 350 bytes: its last running counts and its last final count
// per window. This size does not grow with time, and nothing is kept per client. A million
// videos take 350 MB. The feed keeps every video that ever got a like, just as the compacted topic does.
//
// With a [kv.Store], the feed keeps only recent changes. Every second or two, or every twenty if they are many, they
// are written to the store atomically, together with the offsets up to which the topics were read. In a gateway's
// folder with a long history, a few changes wait for up to 15 minutes. Without changes, nothing is written.
//
// After a restart, a feed goes on from these offsets. Even after a crash, the counts in the store match them. The
// history may be ahead, since it is saved alone during a large window. If the store does not match the topics in Kafka,
// the feed reads all counts again.
//
// Beside the changes, the feed keeps copies of the rows that were lately read or saved, in 8 MiB and the memory that a
// gateway's folder grants. A change reads no row: the next save reads them all, in order.
//
// The history, which holds the final counts of past windows and their sums by hour and day, takes as much space
// as Config.HistoryBytes allows, or a gateway's folder.
// After the start, the feed reads past windows from Kafka in the background until that
// space is full. A feed with a store does not read these windows again after a restart.
//
// The history outlasts Kafka's retention, so the feed keeps it when it reads all counts again. It begins a new one
// only if the topics may be those of another fleet, or if an erasure may have expired before it was read.
// Both are ruled out if one topic of final counts goes on where the feed stopped reading. Otherwise the old history is
// set aside, because mixing two fleets could not be undone.
package feed

// Package recovery decides what becomes of a task's store and its changelog when the task starts. It has neither a
// clock nor I/O. The first matching rule of [Count] or [Viewer] turns facts into an action. A fact that costs a request
// is gathered only when a rule needs it, which keeps a healthy takeover fast.
//
// A store fits if the changelog has lost nothing that the store has read. It is ahead if its position is beyond the
// changelog's. It is partial if it stopped while catching up: with cat as of 12:10 and a position of 12:05, a rewrite
// from it would count five minutes twice.
//
// # Noticing a loss
//
// Comparing positions is not enough. A store has read to offset 1,000, Kafka loses 100 records, and another task
// writes 150: the changelog is then ahead. Comparing contents would take as long as a restore, so a store asks Kafka
// by the leader epoch of its last record. A copy of Kafka's folder that is put back uses the same epochs again, so
// task/putback.go looks for signs of that. Gateways and counter-sql notice it by a timestamp that is too new for its
// offset.
//
// A tombstone is compacted away after a day, but each erasure raises Imports.Steps in the position. A store of COUNT
// that finds a gap in the offsets, and then another number, is restored from nothing. Imports and aborted
// transactions make some of these restores needless, and so does a store of release 0.16.0 or earlier, once. A store
// of VIEWER is restored if it is older than three days, or than half of delete.retention.ms.
//
// A task notes a loss in the metadata of its group's offset. A field in the positions would be atomic, but would
// change three formats, and gateways, which need the note, may not read positions.
//
// A wrong cluster, folder or topic looks like a loss. So stores know their changelog's id, the topics of counts have
// the header "fleet", and the groups' offsets have the names of the topics. Names in every position would cost bytes
// in each commit, and a topic for them would need a name that can be misspelled too.
//
// # The chain
//
// A partition that loses its end uses the same offsets again, so a like's place in the chain is its offset plus a
// base. If PARTITION has read 1,000 likes and Kafka loses the last 100, it raises the base to 100, and the chain goes
// on. After a takeover it adds a random number, so that it cannot continue a lost predecessor's chain by accident. At
// a gap, COUNT fences PARTITION with a request to send the missing sums. A dead letter may then be written twice.
//
// Stopping at a loss would not help, since the partition may grow past the old offset meanwhile. Records cannot be
// recognized by timestamp or content, and a chain that may go back would complicate every reader.
//
// # Rebuilding
//
// Final counts are written in the order of pane and video, so the last one of each window length shows where to go
// on. If their topic has several partitions, and one loses its end as well, those counts are not written again.
//
// The original sums are kept for an hour. No running processor needs older ones, because it deletes a store that has
// been unused for ten minutes while another published. Keeping sums as long as likes could double the disk space, the
// processor with the newest store may never return, and a position in the headers of final counts could be lost too.
//
// The positions of a rewrite say that it is incomplete, until the last one. If A dies while it rewrites from a store
// of 12:10, B with a store of 12:05 exits, because a mix of the two would count five minutes twice. B cannot start
// over either: standbys may have stored A's rows of panes, which tombstones do not remove.
//
// VIEWER refills its changelog by itself, since it would handle the waiting intents before an operator could import
// the pairs. If it must apply intents again, the position in the header of its last sum says up to which one it sends
// no sums.
//
// # Outside the tables
//
// A task of COUNT exits if another fleet has written to its topics of counts, and deletes an empty store when it
// exits, so that nobody takes that for a copy. While it counts, it repairs a changelog that loses its end, and scrubs
// it for damage. It only reports a damaged batch, whose removal means deleting the topic, and stays ready, or an
// orchestrator might delete its store.
//
// A task of VIEWER waits if the topics disagree on the number of partitions, or if the changelog has rows but no
// position. If the changelog loses its end while in use, it begins again without committing, since a new position
// would hide the loss. In both stages, a store that turns out to be damaged is deleted and restored.
package recovery

// Package every is the table of a processor's periodic work: what it does without being asked, and how often. Together,
// the rows are the cost of an idle processor. Retries, and the work that likes cause, are not listed.
//
// Settings decide about three more: a task trims its input as retention.Schedule says, commits a watermark once a pane,
// and creates likes with MODE=dev. VIEWER's position has pairs.WriteEvery, since "counter erase" must know that time.
package every

import "time"

// The work of a process.
const (
	// Pulse measures how late timers are. A longer one would sleep through most of the waits for a CPU.
	Pulse = 200 * time.Millisecond
	// PeerHeartbeat tells each other processor that this one lives.
	PeerHeartbeat = 200 * time.Millisecond
	// EndOffsets lists the ends of the partitions that tasks read, and judges the tasks' progress by them.
	EndOffsets = time.Second
	// DiskCheck bounds how long it takes until the health check and the metrics show a full disk.
	DiskCheck = time.Second
	// OutputCheck looks for open transactions in the topics of final and running counts.
	OutputCheck = 3 * time.Second
	// IdentityCheck looks for topics that were deleted or replaced, and for a resize.
	IdentityCheck = 5 * time.Second
	// SettingsCheck looks for changed settings of the topics, and for another fleet in the topics of counts.
	SettingsCheck = time.Minute
	// UnusedCheck deletes the stores that no task has used for a while.
	UnusedCheck = time.Minute
	// HeapTrim returns the free pages of C's heaps to the kernel. With a million videos in a store, that takes less
	// than a millisecond, during which allocations wait for the heap that is being trimmed.
	HeapTrim = time.Minute
)

// The work of each stage.
const (
	// OffsetCommit commits the group's offsets if they have changed. Tools that measure lag read them, and gateways
	// use them to decide whether counts are fresh.
	OffsetCommit = 500 * time.Millisecond
	// GroupHeartbeat keeps the processor in the group.
	GroupHeartbeat = time.Second
	// OffsetRefresh commits unchanged offsets again, in case Kafka has lost them.
	OffsetRefresh = time.Minute
)

// The work of each task of PARTITION.
const (
	// ClockCheck is the least time between two comparisons of the processor's clock with the brokers'.
	ClockCheck = 10 * time.Second
	// PositionTrim deletes outdated positions.
	PositionTrim = time.Minute
)

// The work of each task of COUNT.
const (
	// Scrub reads the task's partition of the changelog once, slowly, to find damage.
	Scrub = time.Hour
)

// The work of each task of VIEWER.
const (
	// PairStoreCheck flushes a write buffer whose share has shrunk, and sees whether a compaction is due.
	PairStoreCheck = time.Minute
	// PairStoreTouch notes in a store without changes that it is current.
	PairStoreTouch = time.Hour
	// PairCompaction rewrites a store without its deleted rows.
	PairCompaction = 24 * time.Hour
)

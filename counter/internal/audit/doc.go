// Package audit recounts what Kafka still holds, and proves that every like is
// counted once. For each video and window, each like must be either in a final
// count or still open, that is, not published yet. A like that was sent
// again with its idempotency key must not count again. Each record that is not a
// like must have a dead letter.
//
// The audit is a second opinion, so it uses none of the processor's logic. It
// reads Kafka through package books, and records with the decoders of package
// record, which were written from the documented formats.
//
// # A consistent cut
//
// The fleet goes on counting while it is audited. So the audit first decides
// which likes must be in final counts by now, and which are open. This decision is
// the [books.Cut]. Likes that come after the cut are ignored. The cut has three steps:
//
//  1. The newest position of each repartition partition states which panes are
//     published. The final counts of these panes were committed with the position, or before it.
//  2. The audit reads the repartition topic from the position's replay offset on, and assigns
//     each like to a pane, as a processor would. This yields the open likes, which are summed
//     but not yet published. It also yields the ingestion offset up to which likes are summed.
//  3. Every like before that offset is now either in a final count that the
//     position covers, or open. Final counts beyond the position are skipped.
//
// # Balances
//
// The audit keeps a number, the balance, for each video and pane. For each like, it adds
// one to the balance. For each final count, it subtracts the likes that were not late. The likes
// that remain in a balance must have been counted in a later pane. So their number must equal
// the number of late likes in the final counts. A video is called balanced if
// the audit keeps balances for it.
//
// If producers set the times of likes, a time may be ahead of the processors' clocks.
// Such a like is counted in the pane that is current for the processors, which may be
// earlier than the like's own pane. The audit cannot know which pane was current. So if
// producers set the times, it keeps only one balance per video, for all panes together.
// If a like's time is just after the beginning or the end of the audited time, the like
// may have been counted on either side of that boundary. The audit accepts both outcomes.
//
// Likes and final counts are read side by side, in the order of their times. So most
// balances soon reach zero, and are then forgotten. The audit also keeps an idempotency
// key only as long as processors keep it. So memory depends on the number of videos
// and of remembered keys, not on the number of all likes. [Config.Videos] bounds both
// numbers: if there are more videos or keys, only some of the videos are balanced.
package audit

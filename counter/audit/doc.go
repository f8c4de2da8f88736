// Package audit recounts what Kafka still holds, and proves that every like is
// counted once: likes = counted + open, per video and window. A like that was sent
// again with its idempotency key must not count again. Each record that is not a
// like must have a dead letter.
//
// The audit is a second opinion, so it shares no code with the processor. It
// reads records with the decoders of package record, which were written from
// the documented formats.
//
// # A consistent cut
//
// The fleet goes on counting while it is audited. So the audit first decides
// which likes must be in final counts by now, and which are open. It ignores all
// later likes:
//
//  1. The newest position of each repartition partition states which panes are
//     published. Whatever the position covers was committed with it or before.
//  2. The records of the repartition topic are folded by the documented rule, from
//     the position's replay offset on. That yields the open likes, which are summed
//     and not yet published, and the ingestion offset up to which likes are summed.
//  3. Every like before that offset is now either in a final count that the
//     position covers, or open. Final counts beyond the position are skipped.
//
// # Balances
//
// A like adds one to the balance of its video and pane; a final count subtracts
// the likes that it has counted in time. The likes that remain were counted
// late, in a later pane, and must equal the late likes in the final counts.
//
// If producers set the times of likes, a time may be ahead of the processors' clocks.
// Such a like is counted in the pane that is current for the processors, which may be
// earlier than the like's own pane. So each video then has one balance for all panes.
// If a like's time is just after the beginning or the end of the audited time, the like
// may have been counted on either side of that boundary. The audit accepts both.
//
// Likes and final counts are read side by side, in the order of their times. So most
// balances soon reach zero, and are then forgotten. The audit also forgets idempotency
// keys, after the same time as processors do. So memory depends on the number of videos
// and of remembered keys, not on the number of all likes. [Config.Videos] bounds both
// numbers: if there are more videos or keys, only a part of the videos is balanced.
package audit

// Package books reads a running fleet from Kafka, and changes nothing. It lists ranges ([Source.Ranges]), finds the
// last position ([Source.LastPosition]), and reads a compacted topic whole ([CatchUp]). On these it builds the [Cut]
// of the counts, and the [Books], which have each video's total and pairs.
//
// The audit relies on this package, so it uses none of the processors' logic. It reads records with the decoders of
// package record, which were written from the documented formats. The simulation compares it with its own oracle.
//
// # Open transactions
//
// A reader of committed records gets nothing beyond the first record of an open transaction. So in a partition with
// several writers, one writer's open transaction hides what another has committed. [Source.Ranges] waits for such
// transactions, and fails with a [StuckError] if one does not end. The methods that do not wait have CutShort in their
// names. They are right if the partition has only one writer, or if the caller asks again until it is content.
//
// # The books
//
// [Read] needs no common instant, and waits for no window. It takes two cuts, and corrects for what lies between:
//
//  1. The totals: the changelog up to a position, and the open likes. Their cut is a set of ingestion offsets.
//  2. The pairs, up to a position in each partition. Their cut is a set of marks. It comes later, and so has every
//     sum that the totals have.
//  3. The ingestion topic, from the first cut up to an end that is listed after both. A sum's offset shows whether it
//     is in the total, and the mark of its transaction whether it is in the pairs. Those that are only in the pairs are
//     added to the total.
//  4. The changelog since the first cut, which shows the videos that were erased meanwhile.
//
// Rows and accounts are sorted on disk, so memory does not grow with the pairs or the videos.
package books

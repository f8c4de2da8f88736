// Package transaction writes records to Kafka in transactions: all of them or
// none.
//
// A processor knows all records of a transaction in advance, and there may be
// tens of thousands of them. So [Records] encodes each record
// straight into the batch that the broker will store, without an object or a
// callback per record, and [Producer.Commit] sends the batches and ends the
// transaction in one call:
//
//	p, err := transaction.Fence(ctx, client, cfg)
//	var records transaction.Records
//	for {
//		records.Reset(time.Now(), limits)
//		records.To(topic, partition).Add(key, value)
//		if err := p.Commit(ctx, &records); err != nil {
//			// The outcome of the transaction is unknown: drop p, fence
//			// again, and read what is in the topics.
//		}
//	}
//
// Callers need not care about coordinators, leaders, sequence numbers, retries, or
// the version of the transaction protocol that the brokers support. The franz-go client
// that carries the requests handles connections, TLS, SASL and quotas.
//
// With [Config.Guard], a producer writes to no partition that lacks the marker of an earlier transaction.
// It asks the leaders that a write needs all at once, so an ordinary commit asks nothing, and a takeover waits one
// round trip longer. A task always waits for the leader of its position's partition, because an open part there decides
// where it resumes. The producer ends an open part with a transaction that has no records. That needs no right on the
// cluster, unlike the markers that "counter transactions --finish" writes. Both search for the outcome with
// internal/kafka/markers.
//
// The package has no method to abort a failed transaction or to recover its producer: the next call
// of [Fence] does both. See docs/internals/design.md for the reasons. These sources describe the
// protocol:
//
//   - https://kafka.apache.org/documentation/#recordbatch
//   - KIP-98, Exactly Once Delivery and Transactional Messaging
//   - KIP-890, Transactions Server-Side Defense
package transaction

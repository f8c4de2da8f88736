// Package proxy stands between all Kafka clients and the broker. It can lose
// or delay the request that ends a transaction, or lose the answer to that
// request. It records which client took over a transactional id, and when. It also
// checks that the broker refuses whatever a fenced owner of the id still sends.
//
// The proxy understands three kinds of requests: Produce, InitProducerId and
// EndTxn. It forwards everything else unread. Callers need not care about
// Kafka's framing.
//
// The broker must advertise the proxy's address as its own.
package proxy

// Package chaos proves exactly-once counting on a real Kafka (make test-kafka).
// Its tests start a broker, the API and three processors as processes on this
// machine, send likes over HTTP, and make parts of the system fail:
//
//   - processors are killed, and their stores are kept, deleted or damaged
//   - processors are stopped, and others are added
//   - a processor hangs until others have taken over, and then goes on as a zombie
//   - a living processor is taken for dead, and removed from its groups
//   - commits, or the answers to them, are lost
//   - the broker is killed, and so is the API
//   - small batches of records decompress to more than a gigabyte
//
// Meanwhile a judge reads all topics. At the end it also reads which likes the API
// has acknowledged, and decides whether every like was counted exactly once.
//
// Other programs, operators and power cuts cause further failures. To test these, many
// small counters share one broker, as its tenants: an administrator deletes their
// topics and alters settings, a stranger writes to the topics, a power cut takes
// the newest records. Almost every like of a tenant has a video of its own, so a
// recount of the final counts finds each single like. The recount excuses likes
// that Kafka has lost, and requires all others.
//
// Longer tests run only with make test-kafka-long. In them, leaders move among three brokers
// and unclean elections lose records; a seed chooses the order. A broker's disk damages the changelog,
// and networks pass data in one direction only. Two of the longer tests upgrade
// under load; "make test-upgrade" also runs these two. One upgrades the fleet from the last
// release and downgrades it again; the other upgrades the brokers.
//
// The tests use only the system's programs, settings, topics and bytes on the
// wire. They import none of the system's packages: a judge must not share the
// mistakes of the judged. Package judge decides, package load sends the likes,
// package proxy plays the network, and package record decodes the records.
//
// The soak test (make soak) breaks nothing. It runs for a long time, and
// measures everything that could grow.
//
// Mutants show that the tests can fail. They are programs with a deliberate mistake
// in their sources, and the same chaos must reveal it.
package chaos

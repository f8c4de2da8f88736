// Package chaos proves exactly-once counting on a real Kafka (make test-kafka).
// Its tests start a broker, the API and three processors as processes on this
// machine, send likes over HTTP, and make parts of the system fail:
//
//   - processors are killed, and their stores are kept, deleted or damaged
//   - processors are stopped, and others are added
//   - a processor hangs until others have taken over, and then goes on as a zombie
//   - a running processor is wrongly declared dead, and is removed from its groups
//   - commits, or the answers to them, are lost
//   - the broker is killed, and so is the API
//   - record batches arrive that are small, but decompress to more than a gigabyte
//
// In one run, signed-in viewers like videos and take their likes back, while the owners of their pairs are killed,
// hang, and lose their folders.
//
// Meanwhile a judge reads all topics. At the end it also reads which likes the API
// has acknowledged, and decides whether every like was counted exactly once.
//
// Other programs, operators and power cuts cause further failures. To test these failures,
// many small installations of the counter, called tenants, share one broker. An administrator
// deletes a tenant's topics or alters their settings, another program writes to the topics, or a
// power cut destroys the newest records. Almost every like of a tenant has a video of its own, so
// the final counts show for each single like whether it was counted. A like may be missing
// from the final counts only if Kafka has lost it.
//
// TestReplaceBroker and TestLongOutage follow the manual as an operator would, with the commands on its pages.
//
// Longer tests run only with make test-kafka-long. In them, unclean elections lose records, between moves
// of leaders like those of TestMovedLeaders; a seed chooses the order of these events. Further tests damage
// the changelog on a broker's disk, or let the network pass data in one direction only. Two of the
// longer tests perform an upgrade while likes arrive; "make test-upgrade" also runs these two. One
// upgrades the fleet from the last release and downgrades it again; the other upgrades the brokers.
//
// The tests use only the system's programs, settings, topics and bytes on the
// wire. They import none of the system's packages, so that a mistake in those packages cannot
// also be in the checks. Package judge checks the counts, package load sends the likes,
// package proxy simulates network faults, and package record decodes the records.
//
// TestNetwork (make test-network) gives three brokers, three processors, two APIs and two gateways a host each, and
// cuts the links between these hosts.
//
// The soak test (make soak) breaks nothing. It runs for a long time, and
// measures everything that could grow.
//
// Mutants show that the tests can fail. A mutant is a program with a deliberate mistake
// in its sources. The tests run a mutant under the faults described above, and must find the mistake.
package chaos

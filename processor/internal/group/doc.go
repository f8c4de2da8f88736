// Package group assigns the partitions of a group to its members. It also notices within two seconds
// when a member dies, and then makes Kafka give that member's partitions to the others at once.
//
// Kafka notices that a member is dead only when the member's session has timed out: after
// six seconds by default (COUNTER_SESSION_TIMEOUT). A takeover need not wait for the
// timeout: the new leader of a partition fences the old one, which can then commit nothing.
// To notice a death sooner, processors watch each other. Each processor has a TCP connection
// to every other one; in a group of more than 32, each processor connects to only four others. Each connection
// carries a heartbeat five times a second. When a connection breaks and cannot be opened
// again, the process at its other end counts as dead. The processor that notices this asks
// Kafka to remove the dead member. Then all remaining members join the group again.
//
// Callers need not care how processes learn each other's addresses, how they talk, or when
// silence means death. If a living process is mistaken for dead, its partitions are taken
// over needlessly, but all counts stay exact. If processes cannot reach each other, a dead
// one is noticed when its session times out, as it would be without this package.
//
// [Listen] returns the connections of a process, and [Peers.Join] returns the process's
// membership in a group. Addresses travel through Kafka: each member joins with its
// address, and the assignment of its partitions comes with the addresses of the
// members that it has to watch. A group may also contain members that run a version of the
// program without this package. While the group has such members, a dead member is noticed only
// when its session times out.
//
// An assignment moves as few partitions as possible. [Membership.Follow] lets a member also
// follow partitions that others lead. To follow a partition is to keep a copy of its state.
// A partition leaves a living member only when its next leader has a current copy. If the
// next leader cannot follow partitions, the partition moves without such a copy.
//
// The type detector decides which process is dead. It has no clock and no I/O: its
// caller reports what happened to the connections.
//
// # Rejected designs
//
// Shorter sessions would also evict members that are only busy. The group protocol of KIP-848 has no shorter
// sessions, and its assignment cannot carry the peers' addresses. A vote on who is dead has no majority in a group of
// two.
package group

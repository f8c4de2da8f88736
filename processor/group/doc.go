// Package group assigns the partitions of a group to its members, notices within
// two seconds that one of them has died, and makes Kafka give the partitions of
// the dead member to the others at once.
//
// Kafka notices that a member is dead only when the member's session has timed
// out: after six seconds by default (COUNTER_SESSION_TIMEOUT). A takeover need not
// wait for the timeout, since a fence decides which process may write. So
// processors watch each other. Each has a TCP connection to every other one, or
// to four of them in a group of more than 32, with a heartbeat five times a
// second. When a connection breaks and cannot be opened again, the process at its
// other end counts as dead. The processor that notices this asks Kafka to remove
// the dead member, and joins the group again, as do the others.
//
// Callers need not care how processes learn each other's addresses, how they
// talk, or when silence means death. A wrong suspicion costs a takeover, but
// changes no count. If processes cannot reach each other, a dead one is noticed
// when its session times out, as it would be without this package.
//
// [Listen] returns the connections of a process, and [Peers.Join] its membership
// in a group. Addresses travel through Kafka: each member joins with its
// address, and the assignment of its partitions comes with the addresses of the
// members that it has to watch. Members of a version without this package can be
// in the same group. While the group has such members, a dead member is noticed only
// when its session times out.
//
// As few partitions as possible move. [Membership.Follow] lets a member also
// follow partitions that others lead: it keeps a copy of the state of these
// partitions. A partition leaves a living member only when its next leader has a
// current copy. The exception is a next leader that cannot follow partitions.
//
// The detector has no clock and no I/O. Its caller reports what happened to the
// connections, and the detector decides which process is dead.
package group

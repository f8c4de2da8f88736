// Package pipeline runs a processor. It works in stages, each with a
// consumer group that assigns partitions to the processors. PARTITION sums the
// likes of an ingestion partition and sends the sums to the repartition
// partitions that own the videos. COUNT reads the sums of a repartition partition,
// adds them to the counts, and publishes these counts. If viewers are on, VIEWER comes first:
// it turns viewers' intents into pairs, and into sums in the ingestion topic.
//
// Callers need not care about groups, transactions, fences and restores in Kafka, or
// about what can go wrong with them. Package window decides, without I/O, what is
// counted. The packages in processor/internal read the input, write the counts, and find
// out which counts are committed. Package pipeline wires them.
//
// A task is the work on one partition in one stage: one goroutine and one transactional producer.
// The group decides which process should run a task. The transactional id decides which process
// can commit: only the process that fenced this id last. The id is derived from the Kafka
// partition in which the task stores its position. This diagram shows the life of a task:
//
//	assigned ──► fence ──► barrier ──► restore ──► work ──┐
//	               ▲                                      │ an error, or a commit
//	               │     still assigned                   │ that is not certain
//	               └──────────────── ask the group ◄──────┘
//
// In every state, revoking or losing the assignment ends the task. Counts are
// right even if the task ends too late: its successor fences it, and Kafka then
// refuses whatever it still writes.
//
// A task that the group has assigned to this process leads: it is an active task,
// in the terms of Kafka Streams. There are also standby tasks, for partitions that
// other processes lead. In COUNT, a standby reads the changelog to keep its store up
// to date, and folds the repartition topic. In PARTITION, it reads the active task's positions
// to keep its idempotency keys up to date. A standby writes nothing to Kafka. When the group
// assigns the partition to this process, the standby task becomes the active task, and begins
// with the fence.
//
// A standby of COUNT folds only once its store is current, and the metrics of counted likes leave that work out. A
// standby of PARTITION reads keys up to the last committed position, and reads them all again if Kafka loses records
// that it has read.
//
// # Goroutines
//
// Package every lists their periodic work.
//
//   - per process: [Run]; member.Groups.watch, which lists end offsets once a second;
//     WatchSettings and WatchIdentity, which look for topics that were changed or
//     deleted; watchOutputs and watchMarks, which look for open transactions and other fleets in the topics of counts;
//     watchSession, which finds a session timeout that the brokers accept; watchLinks, and the
//     probes of the needed brokers in package reach; two readers, which
//     poll the ingestion topic and the processors' own topics for all tasks, and two more for VIEWER;
//     a goroutine for each partition whose task is far behind; a goroutine for each partition that a
//     reader's client cannot read at the moment; up to maxJobs background jobs; the connections to
//     other processors, in package group, with three goroutines for each peer
//   - per stage: member.run, which commits offsets, and the group callbacks of
//     the client
//   - per task: Task.Run; while a transaction is under way, a second goroutine
//     that commits it; in COUNT, a goroutine that writes the store's write-back buffer
//     to disk, and one that scrubs the changelog; in PARTITION, goroutines that read old idempotency keys, and
//     now and then a short-lived one that looks at the brokers' clock; in
//     development, a goroutine that creates likes
//
// # Locks
//
// No goroutine holds a lock while it waits for Kafka. member.mu is always taken first. A member holds it while it reads
// and reports the state of its tasks, since otherwise an older report could replace a newer one. Under it, the member
// takes the locks of these values, none of which may call the member while its own lock is held:
//
//   - Progress, HoldUps and Throttle of package health, and Config.Health
//   - reach.Links, for the brokers that cannot be reached
//   - task.Losses, for the notes of the group's offsets
//   - group.Membership, while the member is being created
//
// StoreUse.mu is held while a store is deleted, so that no task can open the store meanwhile. Any other lock is
// described where it is declared.
package pipeline

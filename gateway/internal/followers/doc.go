// Package followers knows who follows which video, and whose turn it is. Server-sent events and Socket.IO are only two
// ways to write; see [Writer].
//
// The followers of one thing share a room: those of a video's counts, of its total, or of a ranking. Each follower is
// also in the room for the state of the feed. The feed only notes a change in a room, and never waits for a client.
// Workers then go through the room in a round, a slice of followers at a time, and give each follower what it lacks at
// that moment. So the end of a crowd gets newer counts than its beginning, and a room that changes faster than it can
// be served simply gets fewer rounds.
//
// The slices of all rooms share the workers fairly, by the number of their followers. A quiet video with one follower
// therefore waits for at most one slice of a crowd. The workers leave one CPU to the feed and to requests.
//
// Totals are paced for each follower: one that has had none for a third of a second gets a change at once, and any
// other gets the changes of all its videos in one event when that time is up.
//
// No follower gets an older count after a newer one, and each gets every recent final count.
//
// Locks are taken in this order: Hub.stateMu or a shard of the feed's table, a Follower, and then either Hub.mu or the
// locks of a Writer.
//
// Totals are not paced in one round for all videos, which would let a busy video delay every other, nor for each
// video, which would give a page with 30 videos 90 events a second.
package followers

package feed

import "time"

// pace is the processors' commit interval, from which the times of the feed follow. Asking Kafka more often than
// the processors commit would cost CPU time, and tell nothing new.
type pace time.Duration

// sample returns the pause between two samples. It is twice as long while nothing waits. Its upper
// bound keeps an outage from going unnoticed for long.
func (p pace) sample() time.Duration {
	return min(max(time.Duration(p), 500*time.Millisecond), time.Second)
}

// staleAfter returns how long counts stay fresh after the feed has last confirmed that they are complete. In a healthy
// system it can confirm that within four samples, since each stage commits changed offsets once per sample.
func (p pace) staleAfter() time.Duration { return 4*p.sample() + 1500*time.Millisecond }

// settle returns the longest time that a like takes to pass through all stages of a healthy system.
// The feed notes the end offsets of all topics at one instant, and waits until their readers have
// reached these offsets. A like that was still between two stages at that instant is written to the next
// topic after the noted end offset. So the counts may not include that like yet. State.AsOf is therefore
// that instant minus settle.
func (p pace) settle() time.Duration { return 2 * p.sample() }

// silentAfter returns how long Kafka may fail to answer before it is considered unreachable.
func (p pace) silentAfter() time.Duration { return 2*p.sample() + time.Second }

// fetchWait returns how long a broker may wait for records. The client may find the start offset of a partition
// while a fetch for other partitions is already running, and cannot read that partition until this fetch has ended.
func (p pace) fetchWait() time.Duration {
	return min(max(2*time.Duration(p), 250*time.Millisecond), 2*time.Second)
}

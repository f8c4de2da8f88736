package freshness

import "time"

// intervals is the processors' commit interval, from which all other times follow. Asking Kafka more often than
// the processors commit would cost CPU time, and tell nothing new.
type intervals time.Duration

// sample returns the pause between two samples. It is twice as long while nothing waits. Its upper
// bound keeps an outage from going unnoticed for long.
func (p intervals) sample() time.Duration {
	return min(max(time.Duration(p), 500*time.Millisecond), time.Second)
}

// staleAfter returns how long counts stay fresh after the feed has last confirmed that they are complete. In a healthy
// system it can confirm that within four samples, since each stage commits changed offsets once per sample.
func (p intervals) staleAfter() time.Duration { return 4*p.sample() + 1500*time.Millisecond }

// settle returns the longest time that a like takes to pass through all stages of a healthy system.
// The feed notes the end offsets of all topics at one instant, and waits until their readers have
// reached these offsets. A like that was still between two stages at that instant is written to the next
// topic after the noted end offset. So the counts may not include that like yet. State.AsOf is therefore
// that instant minus settle.
func (p intervals) settle() time.Duration { return 2 * p.sample() }

// silentAfter returns how long Kafka may fail to answer before it is considered unreachable.
func (p intervals) silentAfter() time.Duration { return 2*p.sample() + time.Second }

// Package joindata describes what a processor says about itself when it joins a group. Kafka keeps that with the
// member, so "counter status" can read it even if it cannot reach the processor. [Join] has the format.
package joindata

// Standing is the state of a processor.
type Standing struct {
	Unable bool // it cannot work, so others should take its partitions
	Wary   bool // it could not work a moment ago, so it should not get its partitions back yet

	Host   string  // its own address on the way to the brokers, which see another one behind NAT
	Admin  string  // the address at which it serves its health; the host may be a wildcard
	Missed []int32 // the brokers that it cannot reach
	Aside  string  // its folder of stores that were set aside, unless there are none
}

// CannotReach begins the reason with which /readyz names the brokers that the processor misses.
const CannotReach = "this processor cannot reach "

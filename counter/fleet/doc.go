// Package fleet examines a running fleet from outside. It looks at the consumer groups,
// the topics, the newest records of the internal topics, and the health of the
// processes. It finds out what delays counting, and what to do about it.
//
// Callers need not know which of these sources a result comes from. Only Abort, Fence,
// Erase, Republish and Adopt change anything in Kafka.
package fleet

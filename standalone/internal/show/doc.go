// Package show displays counts in human-readable form: as a table that is updated in place on a
// terminal ([Table]), or as a log line per window ([Windows]). It reads the counts from the public topics.
//
// Callers need not care about Kafka, the width of terminals, or characters in
// video ids that a terminal would interpret.
package show

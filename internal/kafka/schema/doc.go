// Package schema describes the Kafka topics of the system: their partitions and their settings. [Topic.Create] is the
// only function that creates one.
//
// The package also decides whether an existing topic differs from this description in a way that matters. Processors
// check their topics with this package, and so does the command for operators, which is linked without RocksDB.
package schema

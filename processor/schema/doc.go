// Package schema describes the topics of a counter: their partitions, and the
// settings that a processor creates them with.
//
// The package also decides which differences between an existing topic and this
// description matter. Processors check their topics with this package, and so does
// the command for operators, which is linked without RocksDB.
package schema

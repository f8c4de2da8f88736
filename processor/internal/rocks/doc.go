// Package rocks keeps COUNT's stores in RocksDB, with one database for each task. A store on disk lets the counts
// outgrow memory, and spares a restart from reading the whole changelog. Package state describes the keys and values,
// and what survives a crash. The stores of viewers' likes have a layout of their own, and build on [DB].
//
// Callers need not care how RocksDB is tuned, what its errors mean, or which memory belongs to C. Large write batches
// are ingested as sorted tables (ingest.go).
//
// Some corruption makes RocksDB abort the process instead of returning an error. Before each
// opening, the files are searched for the known kinds of such corruption (tables.go). To
// catch the other kinds, a store that was not closed cleanly is read in full at the next start;
// an open marker (marker.go) shows how the store was left. If the process ends during
// this check three times in a row, the store is treated as damaged. A process that is merely
// killed leaves intact stores: the next start reads them once, and need not restore them.
package rocks

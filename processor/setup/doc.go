// Package setup turns the settings from the environment into the configuration
// of a processor. It also forwards the pipeline's status to the health checks
// of the admin server.
//
// Callers need not care which setting becomes which field. Both the program "processor" and the program "standalone"
// use this package, so that each setting means the same in both. The shared code fits in no other package: package
// pipeline gets a Config and reads no environment, and package settings is also linked into programs that
// need neither Kafka's transactions nor RocksDB.
//
// This package is public only for compatibility, and is not meant for other modules.
package setup

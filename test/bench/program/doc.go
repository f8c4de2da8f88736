// Package program runs the main functions of the benchmarks, which set up their runs with test/bench/internal/rig.
// It runs each measured program as a separate process, notes when that process
// becomes ready, and reads the process's log, metrics, CPU time and memory use.
// The package also prints results for tools such as benchstat.
//
// Callers need not care about ports, signals and /proc. The package imports
// no code from the programs that it runs.
package program

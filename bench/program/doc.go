// Package program holds the code that the benchmarks share. It runs their main functions.
// It runs the measured programs, each as a process of its own, and reads what
// the process and the operating system report: when it was ready, its log, its
// metrics, its CPU time and its memory. It prints results for tools such as benchstat.
//
// Callers need not care about ports, signals and /proc. The package imports
// nothing of the programs that it runs.
package program

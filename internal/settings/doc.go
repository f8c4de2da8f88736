// Package settings defines every setting of every program: its name, the names that it had in
// the Python programs that this project replaces, its meaning, its default and the values that
// are accepted. It reads the settings from the environment, once, at the start of a process.
//
// Only this package needs to know where a value came from. A program calls [Load], and passes the result on in
// a Config, which embeds groups such as [Processor]. Other packages read no environment variables.
//
// A value that is not accepted, or an unknown name that begins with COUNTER_, keeps the
// program from starting. All such faults are reported together. Each fault gets one line,
// which includes what was expected. A variable that begins with OTEL_ only ever causes a warning.
//
// An empty value counts as not set, since "${NAME:-}" in a
// compose file passes a missing variable as an empty one.
package settings

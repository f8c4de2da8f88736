// Package lint has the tests that keep the repository in shape: which package may import which, what is linked into
// each program, which packages other modules can import, and that every metric has a help text. It has no code of
// its own.
package lint

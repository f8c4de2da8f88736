// Package terminal lays out text for people: in columns, in color, and within
// the width of their terminal.
//
// Callers need not know how wide letters are, which escape sequences change a
// color, or which characters of a video id could control the terminal.
package terminal

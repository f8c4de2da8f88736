//go:build linux

// Package hostile implements the clients that a gateway must survive. Some never
// read, or never finish a request or a handshake. Some send bytes one at a time,
// too many bytes at once, or malformed ones. Others only connect and leave. All
// attack at the same time. The table in kinds.go has the number of clients and the rates of each kind.
//
// The clients use little CPU time, so that even a small machine has enough left
// for the gateway. One goroutine per kind serves its sockets twenty times a
// second. Everything that it sends is prepared beforehand. The Go runtime does
// not watch the sockets, so data from the gateway wakes no thread.
package hostile

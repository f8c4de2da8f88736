//go:build linux

// Package hostile implements the clients that a gateway must survive. Some never
// read, or never finish a request or a handshake. Some send one byte at a time,
// too many bytes at once, or malformed packets. Others only connect and leave. All clients
// attack at the same time. For each kind of client, the table in kinds.go gives the number
// of clients and how often they connect and send.
//
// The clients use little CPU time, so that even a small machine has enough left
// for the gateway. Each kind has one goroutine, which serves the kind's sockets twenty
// times a second. All messages are prepared beforehand. The Go runtime does
// not watch the sockets, so data from the gateway wakes no thread.
package hostile

//go:build linux

package hostile

import (
	"bytes"
	"fmt"
	"time"
)

// kind is one way to be hostile.
type kind struct {
	name   string
	reason string // the metric label under which the gateway counts these clients if it drops them; "" if none
	from   string // the address that the clients come from
	// clients is the maximum number of clients that are connected at once. A client that was
	// dropped or has left is replaced. The field connects limits the new connections per second.
	clients  int
	connects int
	stays    time.Duration // the time until a client leaves silently; 0: it never leaves

	receive   int    // bytes of the socket's receive buffer; 0: the system's default
	upgrades  bool   // whether the client upgrades its connection to a WebSocket
	extension string // offered with the WebSocket handshake
	// hello returns what client n sends first.
	hello func(n int) []byte
	// piece is a message that each client sends repeatedly, but no faster than the gateway reads.
	piece  []byte
	pieces int // how many times per second a client sends that message
	// drains is true if the client reads and discards what it receives.
	drains bool
}

// The clients' addresses. By default, the gateway accepts 1,000 clients from one
// address. The kind "never read" reaches this limit, and "connect storm" exceeds it.
// A connection with an unfinished request does not count as a client, but it counts toward
// another limit: 2,000 connections from one address. The kind "half a request" stays below
// that limit, since it opens 300 connections a second and the gateway closes each
// connection after five seconds.
const (
	deafFrom  = "127.0.0.2"
	halfFrom  = "127.0.0.3"
	stormFrom = "127.0.0.4"
	otherFrom = "127.0.0.5"
)

// Sizes.
const (
	smallest = 4 << 10 // bytes of the receive buffer of a client that never reads
	known    = 100     // the number of rooms that such a client registers first; their counts take 40 KB
	// Such a client registers those rooms five times, so that the gateway's answers fill the kernel's buffers.
	// The number is no higher because the gateway slows down a client that registers much more often.
	again      = 5
	follows    = 20      // rooms that such a client stays in
	longList   = 10_000  // rooms in one list
	hugeFrame  = 2 << 20 // the payload size that the header of an oversize frame claims
	bombBytes  = 8 << 20 // the size of a deflate bomb after decompression
	onesAtOnce = 50      // the number of one-byte frames in one kind.piece
	partsOnce  = 2_000   // the number of one-byte fragments in one kind.piece
)

// kinds returns all kinds of hostile clients. The function room is described at [Attack].
func kinds(room func(i int) string) []kind {
	entered := text("40")
	rooms := func(n int) []byte {
		list := make([]byte, 0, n*40)
		for i := range n {
			list = fmt.Appendf(list, ",%q", room(i))
		}
		return text(fmt.Sprintf(`42["register_room",{"rooms":[%s]}]`, list[1:]))
	}
	same := func(b ...[]byte) func(int) []byte {
		joined := bytes.Join(b, nil)
		return func(int) []byte { return joined }
	}
	wrong := badPackets()
	return []kind{
		{name: "never read", reason: "slow client", from: deafFrom, clients: 1000, connects: 200,
			receive: smallest, upgrades: true, hello: same(entered, bytes.Repeat(rooms(known), again), rooms(follows))},
		{name: "half a request", reason: NoRequest, from: halfFrom, clients: 2000, connects: 300,
			hello: same([]byte("GET /socket.io/?EIO=4&transport=websocket HTTP/1.1\r\nHost: gateway\r\nUpgrade: webs"))},
		{name: "slow bodies", from: otherFrom, clients: 200, connects: 40, piece: []byte("x"), pieces: 1,
			hello: same([]byte("POST /socket.io/?EIO=4&transport=polling HTTP/1.1\r\nHost: gateway\r\nContent-Length: 60000\r\n\r\n4"))},
		{name: "never enter", reason: "connect timeout", from: otherFrom, clients: 200, connects: 40,
			upgrades: true, hello: same()},
		{name: "one-byte packets", reason: "too many packets", from: otherFrom, clients: 24, connects: 24,
			upgrades: true, hello: same(entered), piece: bytes.Repeat(text("3"), onesAtOnce), pieces: 20},
		{name: "one-byte fragments", reason: "payload too big", from: otherFrom, clients: 4, connects: 4,
			upgrades: true, hello: same(entered, frame(opText, []byte("4"))),
			piece: bytes.Repeat(frame(opMore, []byte("x")), partsOnce), pieces: 20},
		{name: "oversize frames", reason: "payload too big", from: otherFrom, clients: 20, connects: 20,
			upgrades: true, hello: same(entered, announce(hugeFrame))},
		{name: "deflate bombs", reason: "payload too big", from: otherFrom, clients: 10, connects: 10,
			upgrades: true, extension: "permessage-deflate; server_no_context_takeover; client_no_context_takeover",
			hello: same(entered, bomb(bombBytes))},
		{name: "10,000 rooms", from: otherFrom, clients: 10, connects: 10,
			upgrades: true, hello: same(entered), piece: rooms(longList), pieces: 2, drains: true},
		{name: "bad packets", reason: "parse error", from: otherFrom, clients: 40, connects: 40,
			upgrades: true, hello: func(n int) []byte { return append(bytes.Clone(entered), wrong[n%len(wrong)]...) }},
		{name: "connect storm", from: stormFrom, clients: 2000, connects: 300, stays: 5 * time.Second,
			upgrades: true, hello: same()},
	}
}

// NoRequest is the Reason of connections that end before any request. The
// gateway counts such connections separately from the sessions that it drops.
const NoRequest = "no request"

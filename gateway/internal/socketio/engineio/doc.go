// Package engineio is a server of the Engine.IO protocol, version 4. Its sessions carry text and binary messages
// both ways over WebSocket or HTTP long-polling. A session may move from long-polling to WebSocket.
//
// Callers need not care about the transports: which one a session uses, how packets are
// framed, joined and compressed, when pings are sent, and which goroutine writes to the
// network. The application sends a [Message] to a [Session], and receives the client's
// messages and the end of the session through a [Receiver].
//
//	         ServeHTTP
//	GET, POST │      │ WebSocket, with or without sid
//	          ▼      ▼
//	     polling   probe ──► link      states of a session; probe: an upgrade is under way; link: a WebSocket
//	          │      │         │
//	          └──────┴────┬────┘
//	      Receiver ◄── Session ◄── Send
//	                      │
//	                   outbox          bounded; newest message per key
//
// A client costs one goroutine (the reader of its WebSocket, or the handler of its
// pending GET) and at most two timers. A second goroutine exists only while there is
// something to write. Send never waits for a client: it writes what the kernel accepts at
// once, and puts the rest into a bounded queue. A client is dropped if its queue overflows,
// or if a write to it takes longer than Config.WriteTimeout.
//
// The server reads the time only through package time, and gets all connections from the http.Server that calls
// ServeHTTP. So tests can run the server under testing/synctest, on a net.Pipe.
//
// The WebSocket is gorilla/websocket, which frames and deflates a message once for many clients, holds little memory
// for an idle client, and runs under fake time. coder/websocket has no such prepared messages, and lxzan/gws cannot
// refuse a message while it grows.
package engineio

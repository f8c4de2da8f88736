// Package socketio is a server of the Socket.IO protocol, version 5. It is built on
// [distributed-counter/gateway/internal/socketio/engineio].
//
// Callers need not care about the protocol: connections to namespaces, event names
// and arguments, acknowledgements, and binary attachments. The application has a [Socket]
// per client and namespace, receives events through a [Handler], and sends a [Message] to
// a socket. The package does not interpret the messages, and has no rooms.
//
// A message for many clients is encoded, framed and compressed once. A newer message
// replaces a queued one with the same key, so a slow client gets only the newest.
package socketio

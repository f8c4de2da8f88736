// Package server is the gateway: it sends counts to clients over Socket.IO, answers
// requests for them over HTTP, and serves the page.
//
// The page /docs lists the routes and events. It is generated from the tables in routes.go.
//
// Callers need not care how the feed of counts, the Socket.IO server and HTTP work
// together, nor how clients are limited.
//
// This package has the routes, their handlers and the streams. It leaves the jobs that need no running gateway to
// packages in gateway/internal: query parses requests, response encodes counts and errors, page serves the page and
// the reference, limits bounds connections and bodies, followers sends changes to those who follow them, and sse writes
// server-sent events.
//
// A client sends register_room with the list of all videos that it watches, and sends the event again
// whenever the list changes. The client receives the current counts of each video at once, and then every
// change. If it requested an acknowledgement, the current counts arrive before the acknowledgement. The event
// live_counts has the running counts and the total. Final counts are sent in three other events, one for each
// window length. The names of these events are settings, by default live_aggregations_1, _5 and _10. All counts are
// absolute values, not increments. A slow client gets only the newest running counts of each video, but still gets
// the final count of every window that ended within the last ten panes. A client that does not read is dropped,
// and does not delay the others.
//
// A client that only receives can use server-sent events instead. It gets the same events as a client
// of Socket.IO that has registered the same videos. Rankings can be followed only with server-sent
// events. A client gets at most two rankings a second. A slow client gets only the newest ranking.
//
// # Fresh and stale
//
// Counts are fresh while Kafka answers, the processors keep up, and the gateway has read what the processors
// have published. If one of these conditions no longer holds, counts are marked as stale within seconds;
// docs/reference/http.md has the figures.
//
// A response that contains counts ends with these two JSON members:
//
//	"as_of":"2026-11-27T12:47:02.123Z","stale":false
//
// as_of is the instant up to which the counts are complete: they include every like before that
// instant. The value is null if there is no such instant yet. While counts are fresh, as_of lies a few
// seconds back and keeps moving. While counts are stale, as_of stands still, or is far behind
// because processors are working through a backlog. A stale response has the windows that were open
// at as_of, not the windows that are open now. Otherwise the response would show 0 likes for a new
// window whose likes the gateway has not seen yet. While counts are fresh, the entity tag does not
// depend on as_of. So a 304 means that the counts have not changed, although as_of may have advanced.
//
// Sums, histories and rankings of an hour or more include only closed windows, so their as_of is the end of one.
//
// The values of as_of and stale are also sent in the headers Counts-As-Of and Counts-Stale. For CSV and badges,
// only the headers carry the values. A 304 has the two headers as well, so that a cache updates its stored headers.
//
// The event feed_state also has the members as_of and stale. It is sent to each client that
// connects, and to all clients after each change of the member "stale" or "reason":
//
//	{"stale":false,"as_of":"2026-11-27T12:47:02.123Z"}
//	{"stale":true,"as_of":"2026-11-27T12:47:02.123Z","reason":"kafka"}
//
// The member "reason" is present only if the counts are stale. It has one of these values:
//
//	kafka       Kafka does not answer
//	processors  likes are waiting to be counted, or no processor is running
//	gateway     this gateway has not read all counts yet, for example after its start
//
// The acknowledgement of the event get_feed_state has the same payload as
// feed_state. A client can send get_feed_state every few seconds to detect a dead
// connection. Socket.IO itself needs more than a minute to detect one.
//
// # Locks
//
// Package followers has the order of locks up to a transport. Those of Socket.IO follow in this order: a socket in
// socketio, a session in engineio, the session's wire.
package server

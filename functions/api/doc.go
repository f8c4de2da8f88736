// Package api is the HTTP API for likes. It answers 200 only after Kafka has stored
// the like durably.
//
//	POST   [/{stage}]/videos/{id}/likes  200 {"new video":"<id>"}
//	DELETE [/{stage}]/videos/{id}/likes  takes a like back; answers as POST does
//	POST   [/{stage}]/likes              200 {"stored":2}: up to 500 likes at once, as {"likes":[
//	                                     {"video":"…","key":"…","count":3},{"video":"…"}]}
//	                                     or a visitor's hearts, which need a ticket instead of a server key
//	GET    [/{stage}]/videos/metadata    200 [{"unique_identifier":"…","title":"…"}]: up to 10,000 videos,
//	                                     chosen by the parameters offset, limit, q and ids
//	GET    [/{stage}]/whoami             200 {"server":"…"}, {"viewer":"…"} or {"anonymous":true}
//	PUT    [/{stage}]/viewers/{viewer}/likes/{video}
//	                                     202 {"receipt":"…"}: the viewer likes the video; safe to repeat
//	DELETE [/{stage}]/viewers/{viewer}/likes/{video}
//	                                     202, the same: the viewer likes it no more
//	DELETE [/{stage}]/viewers/{viewer}   202, the same: erases the viewer
//	POST   [/{stage}]/guests             200 {"token":"…"}: a guest's token; with a secret and a like, also a receipt
//	POST   [/{stage}]/erasures           202 {"accepted":2}: asks the eraser to erase {"videos":["…","…"]}
//	GET    /healthz, /                   200, even without Kafka
//	OPTIONS                              204, also as a CORS preflight
//
// An error is returned in the format of RFC 9457 (problem details). Its text states what to do:
//
//	400  the id is empty, longer than 128 bytes, not UTF-8, has control characters, or is "." or "..";
//	     a malformed path or Idempotency-Key; a bad batch ("errors" has the index and the fault of
//	     each bad like); a body that ended early; a parameter or a body that the route does not take
//	401  the key or token is wrong, or COUNTER_ANONYMOUS demands a server key; /viewers needs either
//	403  the page's origin is not allowed, or a viewer's token is sent where a server key is needed,
//	     or for another viewer
//	404  no such resource, or COUNTER_VIEWERS or COUNTER_GUESTS is off
//	405  the resource does not take this method; the header Allow lists the methods that it takes
//	413  the body has more than 64 KiB (for a single like, which needs none) or 256 KiB (for a batch);
//	     or a batch has more likes than COUNTER_API_IN_FLIGHT
//	429  the request would raise the number of likes that are waiting for Kafka above COUNTER_API_IN_FLIGHT;
//	     or too many batches or searches come at once; or the client exceeds COUNTER_API_RATE or
//	     COUNTER_GUESTS_PER_HOUR
//	503  Kafka did not confirm the like by the deadline, or refused it; or Kafka has stored no like for a
//	     while, so the API refuses this like at once; or the API is shutting down
//
// 429 and 503 have a Retry-After header. After a 429 the like is not stored. After a 503 the
// like may or may not be stored, because Kafka's confirmation can get lost. (If the like is
// certainly not stored, the text states this.) Send each like with an Idempotency-Key
// header, either as a quoted string (RFC 8941) or without quotes. A like that is sent again
// with the same key counts once. Without a key it may count twice. Once the API has answered
// a like with 503, it never sends that like to Kafka. In the 503 for a batch, the field "unconfirmed" has the
// indexes of the likes that Kafka has not confirmed. The other likes of the batch are stored.
//
// An idempotency key identifies one like of one video. The processors remember the key for
// COUNTER_DEDUPE_WINDOW, so duplicates are found across restarts and across all instances of the
// API.
//
// Without Kafka, the API still starts and serves the list of videos. It recovers from
// outages without a restart. The same handler runs in a Lambda and in a server.
package api

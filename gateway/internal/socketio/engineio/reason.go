package engineio

import (
	"github.com/gorilla/websocket"

	"distributed-counter/gateway/internal/clients"
)

// Reason is the reason why a session ended. The first six constants below have the same texts as in the reference
// implementation, and clients may rely on these texts.
type Reason string

// The reasons for the end of a session.
const (
	TransportClose Reason = clients.TransportClose // the client closed the connection or sent a close packet
	TransportError Reason = clients.TransportError // the connection broke
	PingTimeout    Reason = "ping timeout"         // no pong within Config.PingTimeout
	ParseError     Reason = "parse error"          // a packet of the client cannot be decoded
	ForcedClose    Reason = "forced close"         // the application closed the session
	ServerShutdown Reason = clients.ServerShutdown // Server.Close was called
	ConnectTimeout Reason = "connect timeout"      // the session was not established within Config.ConnectTimeout
	SlowClient     Reason = clients.SlowClient     // the client's queue overflowed, or a write took too long
	PayloadTooBig  Reason = clients.PayloadTooBig  // a message or a POST exceeded Config.MaxPayload
	TooManyPackets Reason = "too many packets"     // the client exceeded Config.PacketRate
	Overloaded     Reason = "overloaded"           // partly read messages exceed Config.MaxReadBytes
	Overlap        Reason = "overlapping requests" // two GETs or two POSTs at once
)

// ending describes how the server ends a session.
type ending struct {
	code  int    // the WebSocket close code
	flush bool   // send the queued messages first
	abort bool   // cut the connection without a close frame
	last  string // the last packet for a polling client; if it is "", the client's next GET gets a 400
}

// endings holds the ending for each reason. A reason that is not listed gets the ending of ForcedClose.
var endings = map[Reason]ending{
	TransportClose: {code: websocket.CloseNormalClosure, last: "6"},
	TransportError: {code: websocket.CloseAbnormalClosure, abort: true},
	PingTimeout:    {code: websocket.ClosePolicyViolation},
	ParseError:     {code: websocket.CloseProtocolError},
	ForcedClose:    {code: websocket.CloseNormalClosure, flush: true, last: "1"},
	ServerShutdown: {code: websocket.CloseGoingAway, flush: true, last: "1"},
	ConnectTimeout: {code: websocket.ClosePolicyViolation, last: "1"},
	SlowClient:     {code: websocket.ClosePolicyViolation, abort: true},
	PayloadTooBig:  {code: websocket.CloseMessageTooBig},
	TooManyPackets: {code: websocket.ClosePolicyViolation},
	Overloaded:     {code: websocket.CloseTryAgainLater},
	Overlap:        {code: websocket.ClosePolicyViolation, last: "1"},
}

func (r Reason) ending() ending {
	if e, ok := endings[r]; ok {
		return e
	}
	return endings[ForcedClose]
}

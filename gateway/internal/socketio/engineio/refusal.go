package engineio

import (
	"encoding/json"
	"net/http"
	"time"

	"distributed-counter/gateway/internal/clients"
)

// refusal is an error response of the protocol.
type refusal struct {
	Status  int    `json:"-"`
	Code    int    `json:"code"`
	Message string `json:"message"`
}

// These are the server's refusals. The protocol defines the codes, 0 to 5, and most of the messages. This package
// adds messages of its own for errors that the protocol does not define.
var (
	errTransport    = refusal{http.StatusBadRequest, 0, "Transport unknown"}
	errSession      = refusal{http.StatusBadRequest, 1, "Session ID unknown"}
	errJSONP        = refusal{http.StatusBadRequest, 3, "JSONP is not supported: use WebSocket, or polling by XMLHttpRequest or fetch"}
	errMethod       = refusal{http.StatusBadRequest, 2, "Bad handshake method"}
	errBadRequest   = refusal{http.StatusBadRequest, 3, "Bad request"}
	errProtocol     = refusal{http.StatusBadRequest, 5, "Unsupported protocol version"}
	errFull         = refusal{http.StatusServiceUnavailable, 4, clients.ErrFull.Error()}
	errAddress      = refusal{http.StatusTooManyRequests, 4, clients.ErrAddress.Error()}
	errPayloadLarge = refusal{http.StatusRequestEntityTooLarge, 3, "Payload too large"}
)

// refuse answers a request with a refusal and counts it.
func (s *Server) refuse(w http.ResponseWriter, f refusal) {
	s.roster.CountRefused(f.Message)
	body, err := json.Marshal(f)
	if err != nil {
		panic("engineio: cannot encode an error response as JSON: " + err.Error())
	}
	h := w.Header()
	h.Set("Content-Type", "application/json")
	if f.Status == http.StatusServiceUnavailable || f.Status == http.StatusTooManyRequests {
		h.Set("Retry-After", "5")
	}
	s.limitAnswer(w)
	w.WriteHeader(f.Status)
	w.Write(body)
}

// limitAnswer sets the deadline for writing a response to Config.WriteTimeout from now. The
// deadline stays in force for what net/http writes after the handler has returned. Without the
// deadline, a client that sends requests and reads no responses could keep its connection forever.
func (s *Server) limitAnswer(w http.ResponseWriter) {
	http.NewResponseController(w).SetWriteDeadline(time.Now().Add(s.cfg.WriteTimeout))
}

// allowOrigin sets the CORS headers.
func allowOrigin(w http.ResponseWriter, r *http.Request) {
	if origin := r.Header.Get("Origin"); origin != "" {
		h := w.Header()
		h.Add("Vary", "Origin")
		h.Set("Access-Control-Allow-Origin", origin)
		h.Set("Access-Control-Allow-Credentials", "true") // lets browsers send a load balancer's cookie
	}
}

// preflight answers an OPTIONS request.
func preflight(w http.ResponseWriter, r *http.Request) {
	h := w.Header()
	h.Set("Access-Control-Allow-Methods", "GET, POST")
	h.Set("Vary", "Origin, Access-Control-Request-Headers")
	if asked := r.Header.Get("Access-Control-Request-Headers"); asked != "" {
		h.Set("Access-Control-Allow-Headers", asked)
	}
	h.Set("Access-Control-Max-Age", "600")
	w.WriteHeader(http.StatusNoContent)
}

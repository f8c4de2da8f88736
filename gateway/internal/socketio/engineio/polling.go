package engineio

import (
	"errors"
	"net/http"
	"strconv"
	"time"
)

// openPolling opens a session that begins with polling.
func (s *Server) openPolling(w http.ResponseWriter, r *http.Request) {
	session, refused := s.admit(r)
	if refused != nil {
		s.refuse(w, *refused)
		return
	}
	session.start(nil)
	session.answer(w, []*Message{session.handshake("websocket")})
}

// servePoll answers a GET with the queued messages. If there are none, it waits for one.
func (s *Session) servePoll(w http.ResponseWriter, r *http.Request) {
	wake := make(chan struct{}, 1)
	s.mu.Lock()
	switch {
	case s.closed:
		last := s.last
		s.last = "" // only one GET receives the last packet
		s.mu.Unlock()
		s.answerLast(w, r, last)
		return
	case s.link != nil:
		s.mu.Unlock()
		s.server.refuse(w, errBadRequest)
		return
	case s.overdue():
		s.mu.Unlock()
		s.Close(PingTimeout)
		s.server.refuse(w, errSession)
		return
	case s.poll != nil:
		s.mu.Unlock()
		s.overlap(w)
		return
	}
	s.poll = wake
	early := !s.probing // this GET came before any upgrade
	s.mu.Unlock()

	s.await(w, r, early)
}

// overlap ends a session whose client has sent a second GET, or a second POST, before the first was answered. If
// a GET is pending, it is answered with a close packet.
func (s *Session) overlap(w http.ResponseWriter) {
	s.Close(Overlap)
	s.server.refuse(w, errBadRequest)
}

// The outcomes of a pending GET.
const (
	pollWaits = iota // there is no answer yet
	pollBatch        // messages are queued
	pollNoop         // an upgrade ends the GET
	pollLast         // the session has ended
	pollMoved        // the session has moved to a WebSocket
)

// polled is the outcome of a pending GET, and what is needed to answer it.
type polled struct {
	outcome int
	batch   []*Message
	last    string
	probed  bool
	wake    <-chan struct{}
}

// await waits until the pending GET has an outcome, and answers the GET. The argument early is true if the
// GET came before any upgrade began. An upgrade ends such a GET at once, with a noop packet. A GET that
// comes during an upgrade gets its noop only after noopDelay, which gives the upgrade time to complete.
func (s *Session) await(w http.ResponseWriter, r *http.Request, early bool) {
	var noop <-chan time.Time
	due, maxPackets := early, packetsPerPoll(r)
	for {
		found := s.pollOnce(due, maxPackets)
		if found.outcome != pollWaits {
			s.answerPoll(w, r, found, early)
			return
		}
		if found.probed && noop == nil {
			noop = time.After(noopDelay)
		}
		select {
		case <-found.wake:
		case <-noop:
			due = true
		case <-r.Context().Done():
			s.Close(TransportClose)
			return
		}
	}
}

// pollOnce returns the outcome of the pending GET. After any outcome other than pollWaits, the GET is no longer
// pending, and the caller must answer it. An upgrade can end the GET, with the outcome pollNoop, only if the
// argument due is true.
func (s *Session) pollOnce(due bool, maxPackets int) polled {
	s.mu.Lock()
	defer s.mu.Unlock()
	found := polled{probed: s.probed, wake: s.poll}
	switch {
	case s.closed:
		found.outcome, found.last = pollLast, s.last
		s.last = "" // only one GET receives the last packet
	case s.link != nil:
		found.outcome = pollMoved
	case !s.out.Empty():
		found.outcome, found.batch = pollBatch, s.out.TakePackets(batchBytes, maxPackets, (*Message).packets)
	case s.probed && due:
		found.outcome = pollNoop
	default:
		return found
	}
	s.poll = nil
	return found
}

// answerPoll answers a GET according to its outcome.
func (s *Session) answerPoll(w http.ResponseWriter, r *http.Request, found polled, early bool) {
	switch {
	case found.outcome == pollBatch:
		s.answer(w, found.batch)
		s.server.sent(found.batch)
	case found.outcome == pollLast:
		s.answerLast(w, r, found.last)
	case found.outcome == pollNoop, early: // by the protocol, a noop answers a GET that came before the upgrade
		s.answer(w, []*Message{control(typeNoop, "")})
	default:
		s.server.refuse(w, errBadRequest)
	}
}

// answer writes messages as the response to a GET.
func (s *Session) answer(w http.ResponseWriter, batch []*Message) {
	var payload []byte
	for _, m := range batch {
		payload = m.appendTo(payload)
		s.server.roster.PacketsOut.Add(uint64(m.packets()))
	}
	if err := s.respond(w, payload); err != nil {
		s.Close(TransportError) // the messages are lost
	}
}

// answerLast answers a GET after the session has ended. The answer is the session's last packet. If there
// is no such packet, or it has been sent already, answerLast refuses the GET.
func (s *Session) answerLast(w http.ResponseWriter, r *http.Request, last string) {
	if last == "" || preventsReconnect(r, last) {
		s.server.refuse(w, errSession)
		return
	}
	s.server.forget(s)
	_ = s.respond(w, []byte(last))
}

// respond writes a response with status 200 within Config.WriteTimeout.
func (s *Session) respond(w http.ResponseWriter, body []byte) error {
	h := w.Header()
	h.Set("Content-Type", "text/plain; charset=UTF-8")
	h.Set("Content-Length", strconv.Itoa(len(body)))
	h.Set("Cache-Control", "no-store")
	s.server.limitAnswer(w)
	n, err := w.Write(body)
	s.server.roster.BytesOut.Add(uint64(n))
	if err != nil {
		return err
	}
	if err := http.NewResponseController(w).Flush(); err != nil && !errors.Is(err, http.ErrNotSupported) {
		return err
	}
	return nil
}

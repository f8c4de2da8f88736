package auth

import (
	"context"
	"fmt"
	"net/http"
	"time"

	"distributed-counter/likes"
)

// Use is what a request does with a video.
type Use int

// These are the uses that may need a ticket. Taking one's own like back needs none.
const (
	Read   Use = iota // of its counts
	Like              // or an anonymous unlike
	Hearts            // repeated anonymous likes
)

// Admitted is a video that has passed a [Gate]. Code that takes this type cannot be reached without the check.
type Admitted struct {
	id     likes.VideoID
	expiry int64
}

// ID returns the video's id.
func (a Admitted) ID() likes.VideoID { return a.id }

// Expiry returns when the admission ends, in Unix seconds, or 0 for never.
func (a Admitted) Expiry() int64 { return a.expiry }

// Gate checks the tickets of one request.
type Gate struct {
	secrets *keySet // nil if the request needs no tickets
	use     Use
	now     int64
}

var errNoTicketSecret = Refusal{Status: http.StatusServiceUnavailable,
	Detail: "the secret for tickets cannot be read, so nothing was done: try again later; the server's log has the cause"}

// Guards reports whether callers without a key need tickets for a use.
func (v *Verifier) Guards(use Use) bool {
	return v.tickets != nil && (use != Read || !v.publicCounts)
}

// Gate returns the gate for a request. A server key needs no tickets, and a read-only key none for reading. The error
// is a [Refusal] if the secret cannot be read.
func (v *Verifier) Gate(ctx context.Context, c Caller, use Use) (Gate, error) {
	if !v.Guards(use) || c.Server != "" || c.Reader != "" && use == Read {
		return Gate{}, nil
	}
	now := time.Now()
	secrets := v.tickets.await(ctx, now)
	if secrets == nil {
		return Gate{}, errNoTicketSecret
	}
	return Gate{secrets, use, now.Unix()}, nil
}

// IsOpen reports whether the gate admits every video.
func (g Gate) IsOpen() bool { return g.secrets == nil }

// Signed reports whether a ticket was made for a video, even if it is no longer valid.
func (g Gate) Signed(video likes.VideoID, ticket string) bool {
	_, fault := g.verify(video, ticket)
	return fault != missingTicket && fault != malformed && fault != wrongTicket
}

func (g Gate) verify(video likes.VideoID, ticket string) (expiry int64, fault ticketFault) {
	if g.IsOpen() {
		return 0, noFault
	}
	return g.secrets.verifyTicket(video, ticket, g.use, g.now)
}

// Admit checks the ticket of one video. The error is a [Refusal].
func (g Gate) Admit(video likes.VideoID, ticket string) (Admitted, error) {
	expiry, fault := g.verify(video, ticket)
	if fault != noFault {
		return Admitted{}, refuseTickets([]likes.VideoID{video}, fault)
	}
	return Admitted{video, expiry}, nil
}

// AdmitAll checks each video against the ticket with its index. It admits all or none: its [Refusal] names each video
// that is refused, so that a client can ask again for the others.
func (g Gate) AdmitAll(videos []likes.VideoID, tickets []string) ([]Admitted, error) {
	admitted := make([]Admitted, len(videos))
	var refused []likes.VideoID
	var first ticketFault
	for i, video := range videos {
		var ticket string
		if i < len(tickets) {
			ticket = tickets[i]
		}
		expiry, fault := g.verify(video, ticket)
		admitted[i] = Admitted{video, expiry}
		if fault == noFault {
			continue
		}
		if refused == nil {
			first = fault
		}
		refused = append(refused, video)
	}
	if refused != nil {
		return nil, refuseTickets(refused, first)
	}
	return admitted, nil
}

func refuseTickets(videos []likes.VideoID, first ticketFault) error {
	detail := fmt.Sprintf("the ticket for video %q %s", videos[0], first)
	if len(videos) > 1 {
		detail += fmt.Sprintf("; the member 'refused' names all %d videos without a valid ticket", len(videos))
	}
	return Refusal{Status: http.StatusForbidden, Detail: detail, Videos: videos}
}

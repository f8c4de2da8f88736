package auth

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"hash"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"time"

	"distributed-counter/likes"
)

// Tickets configures tickets. A ticket is the site's word that a visitor may like and see one video. It is the text
// EXPIRY.MAC, in which EXPIRY is Unix seconds, or 0 for never, and MAC is the HMAC-SHA256 of EXPIRY.ID in base64url.
// EXPIRY may begin with a [Kind]. Sites keep tickets in their pages, so that form must never change.
type Tickets struct {
	Secret       string
	SecondSecret string // verifies as Secret does, but never signs
	// ReadSecret, if not nil, returns the current secret, or both as JSON, in place of Secret.
	ReadSecret func(context.Context) (string, error)
	LikesOnly  bool // counts stay public
}

// On reports whether likes need a ticket.
func (t Tickets) On() bool { return t.Secret != "" || t.ReadSecret != nil }

// GuardCounts reports whether reads of counts need one too.
func (t Tickets) GuardCounts() bool { return t.On() && !t.LikesOnly }

func (t Tickets) check() error {
	switch {
	case t.Secret+t.SecondSecret != "" && t.ReadSecret != nil:
		return errors.New("the secret for tickets has two sources: " +
			"keep one of COUNTER_TICKET_SECRET (with COUNTER_TICKET_SECOND_SECRET) and COUNTER_TICKET_SECRET_ID")
	case t.SecondSecret != "" && !t.On():
		return errors.New("COUNTER_TICKET_SECOND_SECRET needs a first secret: set COUNTER_TICKET_SECRET, or remove it")
	}
	return nil
}

// Sign returns the ticket for a video. With the zero time, it never expires.
func (t Tickets) Sign(kind Kind, video likes.VideoID, expires time.Time) (string, error) {
	if t.Secret == "" {
		return "", errors.New("there is no secret to sign with: set COUNTER_TICKET_SECRET as the API has it")
	}
	var expiry int64
	if !expires.IsZero() {
		expiry = expires.Unix()
	}
	if expiry > lastExpiry {
		return "", errors.New("a ticket cannot expire that late: choose one that never expires")
	}
	return newStamp(t.Secret).sign(string(kind)+strconv.FormatInt(expiry, 10), video), nil
}

const (
	// lastExpiry is in the year 2286. A later one is in milliseconds by mistake, and must not mean "never".
	lastExpiry = 9_999_999_999
	macLength  = 43
	// MaxTicket is the length of the longest ticket.
	MaxTicket = len("h9999999999.=") + macLength
)

// keyring returns the keyring with the secrets, or nil if tickets are off.
func (t Tickets) keyring(cfg Config) (*keyring, error) {
	if !t.On() {
		return nil, nil
	}
	k := &keyring{read: t.ReadSecret, parse: parseTicketSecrets, log: cfg.Log.With("keys_of", "tickets"),
		freezes: cfg.Freezes}
	if k.read != nil {
		k.prefetch()
		return k, nil
	}
	k.read, k.parse = constant(""), ticketSecrets{t.Secret, t.SecondSecret}.keySet
	return k, k.load()
}

// ticketSecrets is the JSON in which [Tickets.ReadSecret] returns two secrets.
type ticketSecrets struct {
	First  string `json:"COUNTER_TICKET_SECRET"`
	Second string `json:"COUNTER_TICKET_SECOND_SECRET"`
}

func parseTicketSecrets(value string) (*keySet, error) {
	var s ticketSecrets
	if json.Unmarshal([]byte(value), &s) != nil || s.First == "" {
		s = ticketSecrets{First: value}
	}
	return s.keySet(value)
}

func (s ticketSecrets) keySet(source string) (*keySet, error) {
	if len(s.First) < MinSecret || s.Second != "" && len(s.Second) < MinSecret {
		return nil, fmt.Errorf("the secret for tickets is too short: use at least %d random bytes", MinSecret)
	}
	set := &keySet{text: source, stamps: []*stamp{newStamp(s.First)}, known: newTicketCache()}
	if s.Second != "" {
		set.stamps = append(set.stamps, newStamp(s.Second))
	}
	return set, nil
}

// stamp computes MACs with one secret. It reuses its hashes, since a new one costs more than a MAC.
type stamp struct{ pool sync.Pool }

type stampState struct {
	mac    hash.Hash
	buffer []byte
	sum    [sha256.Size]byte
}

func newStamp(secret string) *stamp {
	return &stamp{sync.Pool{New: func() any { return &stampState{mac: hmac.New(sha256.New, []byte(secret))} }}}
}

func (s *stamp) mac(expiry string, video likes.VideoID) (text [macLength]byte) {
	state := s.pool.Get().(*stampState)
	state.buffer = append(append(append(state.buffer[:0], expiry...), '.'), video...)
	state.mac.Reset()
	state.mac.Write(state.buffer)
	base64.RawURLEncoding.Encode(text[:], state.mac.Sum(state.sum[:0]))
	s.pool.Put(state)
	return text
}

func (s *stamp) sign(expiry string, video likes.VideoID) string {
	mac := s.mac(expiry, video)
	return expiry + "." + string(mac[:])
}

// signed reports whether one of the secrets has made a MAC.
func (s *keySet) signed(expiry string, video likes.VideoID, mac string) bool {
	var given [macLength]byte
	copy(given[:], mac)
	for _, stamp := range s.stamps {
		want := stamp.mac(expiry, video)
		if len(mac) == macLength && hmac.Equal(want[:], given[:]) {
			return true
		}
	}
	return false
}

// ticketFault says why a ticket is refused. It completes "the ticket for video X …".
type ticketFault string

// None of these depends on whether the video exists.
const (
	noFault       ticketFault = ""
	missingTicket ticketFault = "is missing: send the one that the site has made, in the order of the ids"
	malformed     ticketFault = "has the wrong form: send the letter s, l or h, or none, then the expiry in Unix seconds, a period, and the MAC in 43 characters of base64url"
	wrongTicket   ticketFault = "is not for this video, or is not signed with COUNTER_TICKET_SECRET: sign EXPIRY.ID with the letter, if any, and send tickets in the order of the ids"
	expiredTicket ticketFault = "has expired: get a new one from the site"
	notInSeconds  ticketFault = "has an expiry after the year 2286: write it in seconds, not in milliseconds"
)

var ticketForm = regexp.MustCompile(`^[0-9]+\.[\w-]{43}=?$`)

// verifyTicket returns the expiry of a ticket, or its fault.
func (s *keySet) verifyTicket(video likes.VideoID, ticket string, use Use, now int64) (int64, ticketFault) {
	t, fault := s.readTicket(video, strings.TrimSpace(ticket))
	switch {
	case fault != noFault:
		return 0, fault
	case t.expiry > lastExpiry:
		return 0, notInSeconds
	case t.expiry != 0 && t.expiry <= now:
		return 0, expiredTicket
	case !t.grant.allows(use):
		return 0, t.grant.otherwise
	}
	return t.expiry, noFault
}

// readTicket returns what a ticket says, if it is signed for the video.
func (s *keySet) readTicket(video likes.VideoID, ticket string) (*signedTicket, ticketFault) {
	if ticket == "" {
		return nil, missingTicket
	}
	if known := s.known.get(video, ticket); known != nil {
		return known, noFault
	}
	head, mac, _ := strings.Cut(ticket, ".")
	kind := KindOf(head)
	expiry, err := strconv.ParseUint(head[len(kind):], 10, 63)
	if err == nil && s.signed(head, video, strings.TrimSuffix(mac, "=")) {
		t := &signedTicket{text: ticket, video: video, expiry: int64(expiry), grant: grants[kind]}
		s.known.put(t)
		return t, noFault
	}
	if !ticketForm.MatchString(ticket[len(kind):]) {
		return nil, malformed
	}
	return nil, wrongTicket
}

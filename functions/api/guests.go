package api

import (
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"time"

	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/http/auth"
	"distributed-counter/internal/http/respond"
	"distributed-counter/internal/rawjson"
	"distributed-counter/likes"
)

// guestAnswer is the answer to POST /guests.
type guestAnswer struct {
	Token   string `json:"token"`
	Receipt string `json:"receipt,omitempty"` // of the request's like
}

// serveGuest answers with a token for the guest whose secret or token the request has, or else for a new guest.
// If the request has a like, it answers once that is durable.
func (a *API) serveGuest(w http.ResponseWriter, r *http.Request) error {
	w.Header().Set("Cache-Control", private)
	verifier := a.access.verifier
	if !a.access.guests {
		verifier = a.access.local(r)
	}
	if verifier == nil {
		return respond.NewError(http.StatusNotFound, "guests are off in this API: set COUNTER_GUESTS to on")
	}
	if !a.access.guests && !a.access.verifier.Trusts(r) { // "*" admits no page to a trial
		return refuseOrigin(r.Header.Get("Origin"))
	}
	caller, err := a.writer(r, verifier)
	if err != nil {
		return err
	}
	body, err := readBody(w, r)
	if err != nil {
		return err
	}
	guest, video, err := parseGuest(body)
	if err != nil {
		return respond.NewError(http.StatusBadRequest,
			err.Error()+`: send {"secret":"…","like":"cat"}, where like may be left out, or no body`)
	}
	if guest == "" {
		guest = auth.GuestFor(caller)
	} else if video != nil {
		if err := a.admit(r, caller, auth.Like, video); err != nil {
			return err
		}
	}
	// The token comes first, so that attempts while the site's secret cannot be read do not use up the limit.
	var answer guestAnswer
	if answer.Token, err = verifier.GuestToken(r.Context(), guest); err != nil {
		return err
	}
	if limiter := a.access.newGuests; limiter != nil && caller.Server == "" && caller.Viewer != guest {
		if wait := limiter.Take(a.access.address(r)); wait > 0 {
			a.metrics.limited.WithLabelValues("guests").Inc()
			a.access.manyGuests.Note()
			seconds := strconv.Itoa(int((wait + time.Second - 1) / time.Second))
			w.Header().Set("Retry-After", seconds)
			return respond.NewError(http.StatusTooManyRequests,
				"this address has made too many guests (COUNTER_GUESTS_PER_HOUR): try again in "+seconds+" s")
		}
	}
	if video != nil {
		answer.Receipt, err = a.storeIntent(r, pairs.Intent{Op: pairs.Like, Viewer: guest, Video: string(video)})
		if err != nil {
			return err
		}
	}
	respond.WriteJSON(w, r, http.StatusOK, answer)
	return nil
}

// parseGuest returns the guest and the liked video of a body. Both are empty if the body has no members.
func parseGuest(body []byte) (guest string, video []byte, err error) {
	if body == nil {
		return "", nil, nil
	}
	if body, err = decodeJSON(body); err != nil {
		return "", nil, err
	}
	var secret []byte
	err = rawjson.Members(body, func(name, value []byte) (err error) {
		switch string(name) {
		case "secret":
			secret, err = rawjson.String(value)
		case "like":
			if video, err = rawjson.StringOrInteger(value); err == nil {
				err = likes.CheckAddressableID(video)
			}
		default:
			err = errors.New("the body has no such member")
		}
		if err != nil {
			return fmt.Errorf("%.40q: %w", name, err)
		}
		return nil
	})
	if err == nil && (secret != nil || video != nil) {
		guest, err = auth.GuestOf(string(secret))
	}
	return guest, video, err
}

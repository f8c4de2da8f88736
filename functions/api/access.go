package api

import (
	"fmt"
	"net/http"
	"time"

	"distributed-counter/internal/http/auth"
	"distributed-counter/internal/http/remote"
	"distributed-counter/internal/http/respond"
)

// access decides who may write, and how often.
type access struct {
	verifier  *auth.Verifier
	limiter   *remote.Limiter // nil if there is no limit
	tooFast   error
	address   func(*http.Request) string
	guests    bool
	newGuests *remote.Limiter                    // nil if there is no limit
	local     func(*http.Request) *auth.Verifier // see [Config.LocalGuests]; never nil

	manyWrites, manyGuests *respond.RefusalLog
}

func newAccess(cfg Config) (access, error) {
	verifier, err := auth.New(cfg.Auth)
	a := access{verifier: verifier, guests: cfg.Auth.Guests,
		address: func(r *http.Request) string { return remote.Address(r, cfg.AddressHeader, cfg.TrustedProxies) }}
	if a.local = cfg.LocalGuests; a.local == nil {
		a.local = func(*http.Request) *auth.Verifier { return nil }
	}
	const orProxy = ", or set COUNTER_API_ADDRESS_HEADER if all requests come through a proxy"
	a.manyWrites = respond.NewRefusalLog(cfg.Log, "writes are refused, because an address sends too many",
		"if visitors share an address, raise COUNTER_API_RATE"+orProxy)
	a.manyGuests = respond.NewRefusalLog(cfg.Log, "new guests are refused, because an address has made too many",
		"if visitors share an address, raise COUNTER_GUESTS_PER_HOUR"+orProxy)
	if cfg.Auth.GuestsPerHour > 0 {
		a.newGuests = remote.NewQuota(cfg.Auth.GuestsPerHour, time.Hour)
	}
	if cfg.Rate > 0 {
		a.limiter = remote.NewLimiter(cfg.Rate)
		a.tooFast = respond.NewError(http.StatusTooManyRequests, fmt.Sprintf(
			"this address sends more than %d requests a second (COUNTER_API_RATE): send this again in a second", cfg.Rate))
	}
	return a, err
}

// writer returns the caller of a write, unless its origin, its rate or its credentials forbid the request.
func (a *API) writer(r *http.Request, verifier *auth.Verifier) (auth.Caller, error) {
	// The origin comes first, so that a foreign page cannot use up the rate of its visitors.
	if err := a.cors.checkWrite(r); err != nil {
		return auth.Caller{}, err
	}
	caller, err := verifier.Identify(r)
	if limiter := a.access.limiter; limiter != nil && caller.Server == "" && !limiter.Allow(a.access.address(r)) {
		a.metrics.limited.WithLabelValues("rate").Inc()
		a.access.manyWrites.Note()
		return auth.Caller{}, a.access.tooFast
	}
	return caller, err
}

// private is the header Cache-Control of an answer that depends on the caller.
const private = "private, no-store"

// serveCaller answers GET /whoami.
func (a *API) serveCaller(w http.ResponseWriter, r *http.Request) error {
	w.Header().Set("Cache-Control", private)
	caller, err := a.access.verifier.Recognize(r)
	if err != nil {
		return err
	}
	respond.WriteJSON(w, r, http.StatusOK, caller)
	return nil
}

package server

import (
	"net/http"

	"distributed-counter/gateway/internal/query"
	"distributed-counter/gateway/internal/response"
	"distributed-counter/internal/http/auth"
	"distributed-counter/internal/http/respond"
	"distributed-counter/likes"
)

// Whatever reads the counts of a named video takes an [auth.Admitted], which a request gets only here.

// gate returns the gate for a request's reads. It marks an answer as private if a key opens it.
func (g *gateway) gate(w http.ResponseWriter, r *http.Request, q query.Args) (auth.Gate, error) {
	var caller auth.Caller
	if g.verifier.Guards(auth.Read) && len(r.Header["Authorization"]) > 0 {
		var err error
		caller, err = g.verifier.Recognize(r)
		if err != nil && !q.Has("ticket") { // beside tickets, the header may be meant for a proxy
			return auth.Gate{}, err
		}
	}
	if caller.Server != "" || caller.Reader != "" {
		keepPrivate(w.Header())
	}
	return g.verifier.Gate(r.Context(), caller, auth.Read)
}

// permitOwner refuses a request without a key. A trial's own machine needs none, unless listings are private.
func (g *gateway) permitOwner(r *http.Request) error {
	const rule = "statistics need a server key or a read-only key"
	switch caller, err := g.verifier.Recognize(r); {
	case err != nil, caller.Server != "", caller.Reader != "":
		return err
	case caller.Local && g.cfg.Listings != auth.Private:
		return nil
	case caller.Viewer != "":
		return auth.Refusal{Status: http.StatusForbidden, Detail: rule + ", and a viewer's token is none"}
	}
	return auth.Refusal{Status: http.StatusUnauthorized, Challenge: "Bearer", Detail: rule +
		": make one with `counter key`, add it to COUNTER_API_KEYS, and send it as Authorization: Bearer KEY"}
}

// keepPrivate keeps an answer out of all caches.
func keepPrivate(h http.Header) {
	if h.Get("Cache-Control") != response.Private {
		h.Set("Cache-Control", response.Private)
		respond.Vary(h, "Authorization")
	}
}

// admitVideo returns the video in a segment of the path, if the request may see it.
func (g *gateway) admitVideo(
	w http.ResponseWriter, r *http.Request, segment string, q query.Args,
) (auth.Admitted, error) {
	id, err := query.PathID(segment)
	if err != nil {
		return auth.Admitted{}, err
	}
	gate, err := g.gate(w, r, q)
	if err != nil {
		return auth.Admitted{}, err
	}
	admitted, err := gate.AdmitAll([]likes.VideoID{id}, q.Tickets())
	if err != nil {
		return auth.Admitted{}, err
	}
	return admitted[0], nil
}

// admitList returns the videos of a query, if the request may see them all.
func (g *gateway) admitList(w http.ResponseWriter, r *http.Request, q query.Args) ([]auth.Admitted, error) {
	list, err := q.IDs(g.cfg.MaxRooms)
	if err != nil {
		return nil, err
	}
	gate, err := g.gate(w, r, q)
	if err != nil {
		return nil, err
	}
	if gate.IsOpen() {
		return gate.AdmitAll(list.Resolve(g.counted), nil)
	}
	// The tickets choose between two readings, since a choice by counts would tell which videos have likes.
	tickets := q.Tickets()
	return gate.AdmitAll(list.ResolveBy(tickets, gate.Signed), tickets)
}

// admitDistinct is like [gateway.admitList], but returns each video once.
func (g *gateway) admitDistinct(w http.ResponseWriter, r *http.Request, q query.Args) ([]auth.Admitted, error) {
	videos, err := g.admitList(w, r, q)
	return query.Distinct(videos, auth.Admitted.ID), err
}

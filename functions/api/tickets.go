package api

import (
	"fmt"
	"net/http"
	"net/url"

	"distributed-counter/internal/http/auth"
	"distributed-counter/internal/http/respond"
	"distributed-counter/likes"
)

// admit returns an error unless a caller may like a video, with the ticket in the request's query.
func (a *API) admit(r *http.Request, caller auth.Caller, use auth.Use, video []byte) error {
	return a.admitAll(r, caller, use, []batchItem{{video: video, ticket: ticketOf(r)}})
}

func ticketOf(r *http.Request) []byte {
	for name, value := range respond.Parameters(r.URL.RawQuery) {
		if name == "ticket" && value != "" {
			ticket, _ := url.QueryUnescape(value) // a malformed one is missing
			return []byte(ticket)
		}
	}
	return nil
}

// admitAll is the one gate of all likes. The tickets come first, since the list tells whether a video exists.
func (a *API) admitAll(r *http.Request, caller auth.Caller, use auth.Use, items []batchItem) error {
	gate, err := a.access.verifier.Gate(r.Context(), caller, use)
	if err != nil {
		return err
	}
	if !gate.IsOpen() {
		videos, tickets := make([]likes.VideoID, len(items)), make([]string, len(items))
		for i, item := range items {
			videos[i], tickets[i] = likes.VideoID(item.video), string(item.ticket)
		}
		if _, err := gate.AdmitAll(videos, tickets); err != nil {
			return err
		}
	}
	for _, item := range items {
		if err := a.checkListed(item.video); err != nil {
			return err
		}
	}
	return nil
}

// checkListed enforces [Config.VideoIDs] and [Config.ListedOnly]. Every video that was ever liked takes room for good.
func (a *API) checkListed(video []byte) error {
	if !a.producer.cfg.VideoIDs.Allows(video) {
		return respond.NewError(http.StatusNotFound, fmt.Sprintf(
			"the id %q does not match COUNTER_VIDEO_IDS, so nothing was stored: send the id of a video of this site", video))
	}
	if !a.producer.cfg.ListedOnly || a.videos.Has(video) {
		return nil
	}
	return respond.NewError(http.StatusNotFound,
		fmt.Sprintf("video %q is not in the list of videos, so nothing was stored: "+
			"send an id from GET /videos/metadata", video))
}

package api

import (
	"fmt"
	"net/http"

	"distributed-counter/functions/internal/catalog"
	"distributed-counter/internal/http/auth"
	"distributed-counter/internal/http/respond"
)

// Video is an entry of the list of videos, for programs that cannot import package catalog.
type Video = catalog.Video

// serveVideos answers GET /videos/metadata.
func (a *API) serveVideos(w http.ResponseWriter, r *http.Request) error {
	if a.producer.cfg.Listings == auth.Private {
		w.Header().Set("Cache-Control", private)
		if err := a.access.verifier.PermitListing(auth.Private, r); err != nil {
			return err
		}
	}
	return a.videos.Serve(w, r)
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

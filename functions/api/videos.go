package api

import (
	"net/http"

	"distributed-counter/functions/internal/catalog"
	"distributed-counter/internal/http/auth"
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

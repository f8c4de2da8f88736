package api

import (
	"fmt"
	"net/http"

	"distributed-counter/functions/internal/catalog"
	"distributed-counter/internal/http/auth"
	"distributed-counter/internal/http/respond"
)

// Video is an entry of the list of videos: an ID, a Title and, optionally, the URLs Thumbnail and Link. Videos that
// are not in the list can be liked too.
type Video = catalog.Video

// Catalog is a checked list of 1 to 1,000,000 videos with unique ids. It never changes.
type Catalog = catalog.Catalog

// DefaultVideos returns the built-in list of videos. The ids are fixed.
func DefaultVideos() []Video {
	return []Video{
		{ID: "93f98662-8907-4f43-bb4c-280501481046", Title: "Stream processing made simple"},
		{ID: "69e7266c-753e-4ed3-b7fc-9035133a293f", Title: "Faust rocks"},
		{ID: "00000000-0000-4000-8000-000000000001", Title: "How to create distributed counter"},
	}
}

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

package api

import (
	"fmt"
	"net/http"

	"distributed-counter/internal/problem"
)

// checkListed enforces [Config.ListedOnly]. Every video that was ever liked takes room for good.
func (a *API) checkListed(video []byte) error {
	if !a.producer.cfg.ListedOnly || len(a.videos.catalog.find([]string{string(video)})) > 0 {
		return nil
	}
	return problem.New(http.StatusNotFound,
		fmt.Sprintf("video %q is not in the list of videos, so nothing was stored: "+
			"send an id from GET /videos/metadata", video))
}

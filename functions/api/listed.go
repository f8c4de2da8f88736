package api

import (
	"fmt"
	"net/http"

	"github.com/twmb/franz-go/pkg/kgo"
)

// checkListed enforces [Config.ListedOnly]. Every video that was ever liked takes room for good.
func (a *API) checkListed(records []*kgo.Record) error {
	if !a.producer.cfg.ListedOnly {
		return nil
	}
	for _, r := range records {
		if len(a.videos.catalog.find([]string{string(r.Value)})) == 0 {
			return problem{status: http.StatusNotFound,
				detail: fmt.Sprintf("video %q is not in the list of videos, so nothing was stored: "+
					"send an id from GET /videos/metadata", r.Value)}
		}
	}
	return nil
}

package server

import (
	"net/http"
	"strconv"

	"distributed-counter/internal/problem"
	"distributed-counter/likes"
)

// totalsAnswer is the response to GET /totals, and the payload of a totalsEvent. A [totalsJSON] writes it.
type totalsAnswer struct {
	Totals  map[string]int64 `json:"totals"`
	Counted *bool            `json:"counted,omitempty"` // see [gateway.includes]
	freshness
}

// briefly is the header Cache-Control of answers that every visitor needs, and that are the same for all.
const briefly = "public, max-age=2"

// serveTotals answers GET /totals?ids=…. The answer is hardly longer than the request, so neither an entity tag nor
// compression would pay.
func (g *gateway) serveTotals(w http.ResponseWriter, r *http.Request, _ string, q query) error {
	ids, err := g.distinctIDs(q)
	if err != nil {
		return err
	}
	if err := caughtUp(g.feed); err != nil {
		return err
	}
	fresh, counted := freshnessOf(g.feed.State()), g.includes(q)
	body := make(totalsJSON, 0, len(r.URL.RawQuery)+8*len(ids)+80)
	for _, id := range ids {
		total, err := g.feed.Total(id)
		if err != nil {
			return unreadable
		}
		body = body.add(id, total)
	}
	caching := briefly
	if counted != nil {
		caching = "no-store" // an old answer would take back the like of the receipt
	}
	w.Header().Set("Cache-Control", caching)
	fresh.setHeaders(w.Header())
	problem.WriteBody(w, r, http.StatusOK, jsonType, body.end(counted, fresh))
	return nil
}

// distinctIDs returns the videos of a query, each once.
func (g *gateway) distinctIDs(q query) ([]likes.VideoID, error) {
	list, err := q.ids(g.cfg.MaxRooms)
	return distinct(list.resolve(g.counted)), err
}

// totalsJSON is the unfinished JSON of a [totalsAnswer]. It is empty until it has a total.
type totalsJSON []byte

func (b totalsJSON) add(id likes.VideoID, total int64) totalsJSON {
	if len(b) > 0 {
		b = append(b, ',')
	}
	return strconv.AppendInt(append(appendID(b.begun(), id), ':'), total, 10)
}

func (b totalsJSON) end(counted *bool, fresh freshness) []byte {
	return fresh.appendEnd(appendCounted(append(b.begun(), '}'), counted))
}

func (b totalsJSON) begun() []byte {
	if len(b) > 0 {
		return b
	}
	return append(b, `{"totals":{`...)
}

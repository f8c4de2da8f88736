package simulation

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"distributed-counter/internal/kv"
	"distributed-counter/internal/kv/kvtest"
	"distributed-counter/internal/loan"
	"distributed-counter/likes"
)

const (
	// gatewayHistory is more room than any world's history needs, so nothing is dropped.
	gatewayHistory = 64 << 20
	// mostLostWrites is how many writes to its folder a killed gateway may lose.
	mostLostWrites = 4
	// historyKey is the first byte of the keys of the history.
	historyKey = 1
	// slowRead is how long a slow folder takes to read a row of the history. The final counts of a few videos then
	// take longer than a short pane, so that the gateway saves while it has a backlog.
	slowRead = 400 * time.Millisecond
)

// gatewayFolder is the store of a gateway. It implements [kv.Store].
type gatewayFolder struct {
	kvtest.NoFolder

	// slow delays reads of the history, so that final counts wait in the gateway's backlog. The gateway holds the
	// history's mutex meanwhile, and fake time stops if another goroutine waits for that. So set slow only while the
	// gateway has read its past, and nobody asks for its history.
	slow atomic.Bool

	mu     sync.Mutex // guards the rest
	rows   map[string][]byte
	undoes [][]kv.Row // for each of the last writes, the rows that it has replaced
}

func newGatewayFolder() *gatewayFolder { return &gatewayFolder{rows: make(map[string][]byte)} }

func (f *gatewayFolder) Get(key []byte) ([]byte, error) {
	if f.slow.Load() && key[0] == historyKey {
		time.Sleep(slowRead)
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	return slices.Clone(f.rows[string(key)]), nil
}

func (f *gatewayFolder) GetNext(key []byte) ([]byte, error) { return f.Get(key) }

func (f *gatewayFolder) Pick(prefix []byte, ids []likes.VideoID, use func(int, []byte)) error {
	return kvtest.Pick(f, prefix, ids, use)
}

func (f *gatewayFolder) Write(rows []kv.Row) error {
	if len(rows) == 0 {
		return nil // a probe
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	var undo []kv.Row
	for _, r := range rows {
		undo = append(undo, kv.Row{Key: slices.Clone(r.Key), Value: f.rows[string(r.Key)]})
		f.set(r)
	}
	f.undoes = append(f.undoes, undo)
	f.undoes = f.undoes[max(0, len(f.undoes)-mostLostWrites):]
	return nil
}

func (f *gatewayFolder) set(r kv.Row) {
	if r.Value == nil {
		delete(f.rows, string(r.Key))
	} else {
		f.rows[string(r.Key)] = slices.Clone(r.Value)
	}
}

func (f *gatewayFolder) Clear(begin, end []byte) error {
	var deletions []kv.Row
	_ = f.Scan(begin, end, func(key, _ []byte) { deletions = append(deletions, kv.Row{Key: key}) })
	return f.Write(deletions)
}

func (f *gatewayFolder) Scan(begin, end []byte, use func(key, value []byte)) error {
	f.mu.Lock()
	rows := maps.Clone(f.rows)
	f.mu.Unlock()
	use = loan.During(use)
	for _, key := range slices.Sorted(maps.Keys(rows)) {
		if key >= string(begin) && key < string(end) {
			use([]byte(key), rows[key])
		}
	}
	return nil
}

// afterCrash returns a copy that lacks the last writes. The killed gateway keeps f, where its writes do no harm.
func (f *gatewayFolder) afterCrash(lostWrites int) *gatewayFolder {
	f.mu.Lock()
	defer f.mu.Unlock()
	left := &gatewayFolder{rows: maps.Clone(f.rows)}
	for _, undo := range slices.Backward(f.undoes[max(0, len(f.undoes)-lostWrites):]) {
		for _, r := range slices.Backward(undo) {
			left.set(r)
		}
	}
	return left
}

// compareGateways checks the last part of the invariant I7. The processors must have stopped before the call.
func (w *world) compareGateways() {
	if len(w.gateways) == 0 || w.gateways[0].folder == nil {
		return
	}
	kept := w.gateways[0]
	fresh := &gatewayHost{w: w, name: "a new gateway", folder: newGatewayFolder()}
	fresh.start()
	defer fresh.stop()
	time.Sleep(recovery)
	for _, path := range w.comparedPaths() {
		got, want := kept.counts(path), fresh.counts(path)
		if got != want {
			w.addViolation("I7: %s answers %s with %s, but a new gateway with %s", kept.name, path, got, want)
		}
	}
	w.counters.add("folders of gateways compared with a new gateway")
}

// comparedPaths returns the paths of the videos' totals, and of their history and the site's in all window lengths.
func (w *world) comparedPaths() (paths []string) {
	windows := []string{"1min", "5min", "10min"}
	if time.Hour%(likes.LongestWindow*w.plan.pane) == 0 { // no window spans two hours
		windows = append(windows, "1h", "1d")
	}
	owners := []string{"/likes"}
	for _, video := range w.crowd.videos() {
		total := "/videos/" + url.PathEscape(video) + "/likes"
		paths, owners = append(paths, total), append(owners, total)
	}
	period := url.Values{"from": {w.began.Format(time.RFC3339)}, "to": {time.Now().Format(time.RFC3339)}}.Encode()
	for _, owner := range owners {
		for _, window := range windows {
			paths = append(paths, owner+"/history?window="+window+"&"+period)
		}
	}
	return paths
}

// counts returns the total or the final counts with which a gateway answers a request, as a text.
func (g *gatewayHost) counts(path string) string {
	request, err := http.NewRequestWithContext(context.Background(), http.MethodGet, "http://gateway"+path, nil)
	if err != nil {
		panic(err)
	}
	request.Close = true
	response, err := g.life().viewer.HTTP().Do(request)
	if err != nil {
		g.w.addViolation("I7: ask %s: %v", g.name, err)
		return ""
	}
	defer response.Body.Close()
	var answer struct {
		Total  int64
		Counts json.RawMessage
	}
	err = json.NewDecoder(response.Body).Decode(&answer)
	if err != nil || response.StatusCode != http.StatusOK {
		g.w.addViolation("I7: %s answers %s with %s (%v)", g.name, path, response.Status, err)
	}
	if answer.Counts == nil {
		return fmt.Sprint("the total ", answer.Total)
	}
	return string(answer.Counts)
}

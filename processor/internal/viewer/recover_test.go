package viewer_test

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/procedure"
	"distributed-counter/processor/internal/pairstore"
	"distributed-counter/processor/pipeline"
	"distributed-counter/processor/window"
)

// inFolder is a store in memory that lasts as long as an empty folder, so that it can be set aside.
type inFolder struct {
	pipeline.PairStores
	folder string
}

func (s inFolder) Open(p int32) (pairstore.Store, error) {
	if _, err := os.Stat(s.folder); err != nil {
		if err := errors.Join(s.Destroy(p), os.MkdirAll(s.folder, 0o755)); err != nil {
			return nil, err
		}
	}
	return s.PairStores.Open(p)
}

// mismatch is what a test may change while the processor is stopped.
type mismatch struct {
	*viewerSite
	head   pairstore.Head
	stored *pairs.Position // for the head; nil makes the store partly restored
	kafka  pairs.Position  // the changelog's last one
}

func otherTopic(m *mismatch)   { m.head.Topic = [16]byte{1} }
func otherIntents(m *mismatch) { m.stored.Topic = "01" }
func otherGroup(m *mismatch)   { m.stored.Group = "other" }
func noPairs(m *mismatch)      { m.stored.Pairs = 0 }
func partial(m *mismatch)      { m.stored = nil }
func moreIntents(m *mismatch)  { m.stored.Next++ }
func deleted(m *mismatch)      { m.DeleteTopic(pairs.DefaultPairs) }
func emptied(m *mismatch)      { m.Truncate(pairs.DefaultPairs, 0, 2) } // only the first barrier is left

func lostRecords(m *mismatch) {
	m.head.Next += 1000
	m.head.Epoch = window.NoEpoch
}

// intentsExpired lets another store handle an intent, which then expires.
func intentsExpired(m *mismatch) {
	own := m.Cfg.PairStores
	m.Cfg.PairStores = pipeline.NewMemoryPairStores()
	m.Start()
	m.click("bob", "+cat")
	m.Stop()
	m.expireIntents(2)
	m.Cfg.PairStores = own
}

func lastPosition(change func(*pairs.Position)) func(*mismatch) {
	return func(m *mismatch) {
		change(&m.kafka)
		m.Produce(&kgo.Record{Topic: pairs.DefaultPairs, Key: []byte(pairs.PositionKey), Value: m.kafka.Encode()})
	}
}

func standby(m *mismatch) {
	m.Cfg.Standbys = 1
	m.second()
	time.Sleep(10 * time.Second)
}

// In Kafka, ann likes cat. The store also has her like of eel, which shows whether it is still the same store.
func TestStoreThatDoesNotFit(t *testing.T) {
	type changes []func(*mismatch)
	otherFleet := lastPosition(func(p *pairs.Position) { p.Group = "other" })
	unproven := lastPosition(func(p *pairs.Position) { p.PairsID = "" })
	for name, tt := range map[string]struct {
		changes  changes
		setAside bool
		waits    string // if empty, the store is restored
	}{
		"no pairs of another topic":      {changes: changes{otherTopic, noPairs}},
		"no pairs of other intents":      {changes: changes{deleted, otherIntents, noPairs}},
		"pairs of another topic":         {changes: changes{otherTopic}, setAside: true},
		"a part of a deleted topic":      {changes: changes{deleted, partial}, setAside: true},
		"a part of an emptied topic":     {changes: changes{emptied, partial}, setAside: true},
		"a part with lost records":       {changes: changes{lostRecords, partial}, setAside: true},
		"overtaken":                      {changes: changes{lostRecords}, setAside: true},
		"the topic is another fleet's":   {changes: changes{otherTopic, otherFleet}, waits: "correct KAFKA_GROUP_ID_FOR_WORKER"},
		"the topic may be a copy":        {changes: changes{otherTopic, unproven}, waits: string(procedure.FillNewTopic)},
		"ahead, but a standby":           {changes: changes{lostRecords, moreIntents, standby}, waits: "this standby's store"},
		"ahead, but of another group":    {changes: changes{deleted, otherGroup}, waits: "correct KAFKA_GROUP_ID_FOR_WORKER"},
		"ahead, but without later pairs": {changes: changes{intentsExpired, deleted}, waits: "start the processor whose folder"},
	} {
		t.Run(name, func(t *testing.T) {
			withViewers(t, func(t *testing.T, s *viewerSite) {
				dir := t.TempDir()
				s.Cfg.DataDir = dir
				s.Cfg.PairStores = inFolder{s.Cfg.PairStores, filepath.Join(dir, "viewers", "pairs-0")}
				s.Start()
				s.click("ann", "+cat")
				s.Stop()
				s.withStore(func(store pairstore.Store) error { return s.spoil(store, tt.changes) })
				s.Start()
				if aside, _ := os.ReadDir(filepath.Join(dir, "set-aside")); (len(aside) > 0) != tt.setAside {
					t.Errorf("these stores are set aside: %v; want one: %v", aside, tt.setAside)
				}
				if tt.waits == "" {
					s.wantLiked("ann", "cat")
					s.wantPairs(map[string]int64{"cat": 1})
					return
				}
				s.Stop()
				s.withStore(func(store pairstore.Store) error {
					rows, _, err := store.Scan(nil, 100, nil)
					rows = slices.DeleteFunc(rows, pairs.Row.IsTally)
					if len(rows) != 2 || s.Log.With(tt.waits) == 0 {
						t.Errorf("the store has %v; want both pairs, and %q in the log", rows, tt.waits)
					}
					return err
				})
			})
		})
	}
}

func (s *viewerSite) withStore(use func(pairstore.Store) error) {
	s.T.Helper()
	store, err := s.Cfg.PairStores.Open(0)
	if err == nil {
		err = errors.Join(use(store), store.Close())
	}
	if err != nil {
		s.T.Fatal(err)
	}
}

// spoil applies the changes, and adds ann's like of eel to the store.
func (s *viewerSite) spoil(store pairstore.Store, changes []func(*mismatch)) error {
	pos, err := pairs.ParsePosition(store.Head().Position)
	if err != nil {
		return err
	}
	m := mismatch{viewerSite: s, head: store.Head(), stored: &pos, kafka: pos}
	for _, change := range changes {
		change(&m)
	}
	m.head.Position = nil
	if m.stored != nil {
		m.head.Position = m.stored.Encode()
	}
	return store.Apply([]pairs.Row{{Viewer: "ann", Video: "eel", Exists: true}}, m.head)
}

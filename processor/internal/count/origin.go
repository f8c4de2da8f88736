package count

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"

	"distributed-counter/internal/atomicfile"
	"distributed-counter/likes"
	"distributed-counter/processor/internal/health"
	"distributed-counter/processor/internal/task"
	"distributed-counter/processor/window"
)

// origin names a changelog for people. A store knows only the topic id of its changelog, and an id
// does not show whether a topic was lost, or is on another cluster. So the data folder has a file
// for each such id, with the origin.
type origin struct {
	Cluster   string `json:"cluster"`
	Changelog string `json:"changelog"`
	Group     string `json:"group"`

	Brokers []string `json:"brokers,omitempty"` // the seeds that were last used, only if Cluster is sharedID
}

// sharedID is the cluster id that all containers of the image apache/kafka have by default. Only their
// addresses tell such clusters apart.
const sharedID = "5L6g3nShT-eMCtK--X86sw"

func (o origin) String() string {
	return fmt.Sprintf("topic %s of group %q on cluster %q", o.Changelog, o.Group, o.Cluster)
}

// same reports whether both origins name one topic. The group is left to task.CheckIdentity.
func (o origin) same(p origin) bool {
	return o.Cluster == p.Cluster && o.Changelog == p.Changelog && !o.apart(p)
}

// apart reports whether both origins name brokers, and have none in common.
func (o origin) apart(p origin) bool {
	common := slices.ContainsFunc(o.Brokers, func(b string) bool { return slices.Contains(p.Brokers, b) })
	return len(o.Brokers) > 0 && len(p.Brokers) > 0 && !common
}

const originSuffix = "-origin"

func (s *stage) originFile(changelog window.TopicID) string {
	return filepath.Join(s.DataDir, fmt.Sprintf("changelog-%x%s", changelog, originSuffix))
}

// readOrigin returns the origin in a file, or nil if there is no such file.
func readOrigin(file string) (*origin, error) {
	text, err := os.ReadFile(file)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	o := new(origin)
	if err == nil {
		err = json.Unmarshal(text, o)
	}
	if err != nil {
		return nil, health.Stopf("cannot read %s (%v): check that COUNTER_DATA_DIR and KAFKA_BROKERS belong together, and then delete that file", file, err)
	}
	return o, nil
}

// originOf returns the origin of a changelog, or nil if it is not recorded.
func (s *stage) originOf(changelog window.TopicID) (*origin, error) {
	if s.DataDir == "" {
		return nil, nil
	}
	return readOrigin(s.originFile(changelog))
}

// recordOrigin writes the origin of the present changelog, unless it is there with the present brokers.
func (s *stage) recordOrigin() error {
	if s.DataDir == "" {
		return nil
	}
	file := s.originFile(s.TopicID(s.Topics.Changelog))
	if o, err := readOrigin(file); err == nil && o != nil && slices.Equal(o.Brokers, s.origin.Brokers) {
		return nil
	}
	return atomicfile.WriteJSON(file, s.origin, 0o600)
}

// CheckCluster learns the present origin. If the changelog is missing, it checks the data folder, so
// that a processor that was pointed at the wrong cluster creates no topics there.
func (s *stage) CheckCluster(ctx context.Context, listed kadm.TopicDetails) error {
	cluster, err := s.Kafka.Admin.BrokerMetadata(ctx)
	if err != nil {
		return fmt.Errorf("ask for the cluster's id: %w", err)
	}
	s.origin = origin{Cluster: cluster.Cluster, Changelog: s.Topics.Changelog, Group: s.Group}
	if cluster.Cluster == sharedID {
		s.origin.Brokers = s.Brokers
	}
	if errors.Is(listed[s.Topics.Changelog].Err, kerr.UnknownTopicOrPartition) {
		return s.checkFolder()
	}
	return nil
}

// checkFolder returns an error that ends the process if the data folder has stores, and has never been
// used with the present origin.
func (s *stage) checkFolder() error {
	if s.DataDir == "" {
		return nil
	}
	stores, err := s.Stores.Partitions()
	if err != nil || len(stores) == 0 {
		return err
	}
	entries, err := os.ReadDir(s.DataDir)
	if err != nil {
		return fmt.Errorf("look for the origin of the stores: %w", err)
	}
	var other *origin
	for _, e := range entries {
		if !strings.HasSuffix(e.Name(), originSuffix) {
			continue
		}
		other, err = readOrigin(filepath.Join(s.DataDir, e.Name()))
		if err != nil || other == nil || other.same(s.origin) {
			return err
		}
	}
	if other == nil {
		return nil
	}
	return s.otherOrigin(*other)
}

// otherOrigin returns the error for stores that would fill an empty changelog of another origin. Only
// an operator knows whether their own changelog is lost, or whether a setting is wrong.
// scripts/run/start.sh recognizes the error by the code at its end.
func (s *stage) otherOrigin(o origin) error {
	kind, was, is, setting := "cluster", o.Cluster, s.origin.Cluster, "KAFKA_BROKERS"
	if o.apart(s.origin) {
		was, is = strings.Join(o.Brokers, ","), strings.Join(s.origin.Brokers, ",")
	}
	if was == is {
		kind, was, is, setting = "topic", o.Changelog, s.origin.Changelog, "the names of the topics"
	}
	return health.Stopf("the stores in %s were filled from %s %q, not %q: correct %s, or start without the old counts in an empty COUNTER_DATA_DIR (in a container, a new volume); to keep them, see docs/troubleshooting.md#the-stores-belong-to-other-topics [code=foreign_stores]",
		s.DataDir, kind, was, is, setting)
}

// A store that was filled from another topic than the present changelog may be the last copy of the
// totals, or it may come from another cluster, another environment or a backup. Its position cannot be
// compared with the changelog's. So such a store is never deleted, and it never rewrites a changelog
// that has counts. It may only fill an empty changelog, and only one of its own cluster and name.

// ofOtherChangelog reports whether a position was written to another topic than the present changelog.
func (s *stage) ofOtherChangelog(pos *window.Position) bool {
	return !pos.Incomplete() && pos.To != s.TopicID(s.Topics.Changelog)
}

// hasCounts reports whether a changelog whose last position is pos is the record of a fleet that has
// begun to count. The position of a first start does not make it one.
func hasCounts(pos *window.Position) bool {
	return !pos.Incomplete() && (pos.Published != likes.Never || len(pos.At.Ingestion) > 0)
}

// checkOrigin returns an error that ends the process if a store's changelog had another cluster or name.
func (s *stage) checkOrigin(changelog window.TopicID) error {
	o, err := s.originOf(changelog)
	if err == nil && o != nil && !o.same(s.origin) {
		return s.otherOrigin(*o)
	}
	return err
}

// setAside moves the closed store of another changelog out of the way. pos is the store's position.
func (s *stage) setAside(partition int32, pos *window.Position) error {
	if s.SetAside == nil {
		s.Log.Warn("rebuilding the store from the changelog: the old store was filled from another changelog",
			"topic", s.Topics.Changelog, "partition", partition)
		return s.Stores.Destroy(int(partition))
	}
	from := fmt.Sprintf("the topic with id %s of group %q", kafkaID(pos.To), pos.Group)
	if o, _ := s.originOf(pos.To); o != nil { // the store is moved whatever its origin is
		from = o.String()
	}
	folder, err := s.SetAside(int(partition))
	if err != nil {
		return err
	}
	s.Log.Warn("a store was set aside, because it was filled from another changelog, and the present one has "+
		"counts of its own: delete its folder once you have seen that the totals are right",
		"partition", partition, "folder", folder, "store_origin", from, "present_origin", s.origin.String())
	return nil
}

// discard deletes a closed store that no task needs, or sets it aside if it is of another changelog.
func (s *stage) discard(partition int32) error {
	store, err := s.Stores.Open(int(partition))
	if err == nil {
		head, _, headErr := store.Head()
		err = errors.Join(headErr, store.Close())
		if err == nil && head.HasPosition && s.ofOtherChangelog(&head.Position) {
			return s.setAside(partition, &head.Position)
		}
	}
	if err == nil || task.Damaged(err) {
		err = s.Stores.Destroy(int(partition))
	}
	if err == nil {
		s.Log.Info("deleted unused store", "partition", partition)
	}
	return err
}

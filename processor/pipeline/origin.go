package pipeline

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"

	"distributed-counter/processor/window"
)

// origin names a changelog for people. A store knows only the topic id of its changelog, and an id
// does not show whether a topic was lost, or is on another cluster. So the data folder has a file
// for each such id, with the origin.
type origin struct {
	Cluster   string `json:"cluster"`
	Changelog string `json:"changelog"`
	Group     string `json:"group"`
}

func (o origin) String() string {
	return fmt.Sprintf("topic %s of group %q on cluster %q", o.Changelog, o.Group, o.Cluster)
}

// same reports whether both origins name one topic. The group is left to checkIdentity.
func (o origin) same(p origin) bool { return o.Cluster == p.Cluster && o.Changelog == p.Changelog }

const originSuffix = "-origin"

func (c *Config) originFile(changelog window.TopicID) string {
	return filepath.Join(c.DataDir, fmt.Sprintf("changelog-%x%s", changelog, originSuffix))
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
		return nil, stopf("cannot read %s (%v): check that COUNTER_DATA_DIR and KAFKA_BROKERS belong together, and then delete that file", file, err)
	}
	return o, nil
}

// originOf returns the origin of a changelog, or nil if it is not recorded.
func (c *Config) originOf(changelog window.TopicID) (*origin, error) {
	if c.DataDir == "" {
		return nil, nil
	}
	return readOrigin(c.originFile(changelog))
}

// recordOrigin writes the origin of the present changelog, unless it is there.
func (w *worker) recordOrigin() error {
	if w.cfg.DataDir == "" {
		return nil
	}
	file := w.cfg.originFile(w.ids[w.cfg.Topics.Changelog])
	if _, err := os.Stat(file); err == nil {
		return nil
	}
	f, err := os.CreateTemp(w.cfg.DataDir, "unfinished-*")
	if err != nil {
		return err
	}
	err = errors.Join(json.NewEncoder(f).Encode(w.origin), f.Sync(), f.Close())
	if err == nil {
		err = os.Rename(f.Name(), file)
	}
	if err != nil {
		_ = os.Remove(f.Name())
	}
	return err
}

// checkCluster learns the present origin. If the changelog is missing, it checks the data folder, so
// that a processor that was pointed at the wrong cluster creates no topics there.
func (w *worker) checkCluster(ctx context.Context, listed kadm.TopicDetails) error {
	cluster, err := w.admin.BrokerMetadata(ctx)
	if err != nil {
		return fmt.Errorf("ask for the cluster's id: %w", err)
	}
	w.origin = origin{Cluster: cluster.Cluster, Changelog: w.cfg.Topics.Changelog, Group: w.cfg.Group}
	if errors.Is(listed[w.cfg.Topics.Changelog].Err, kerr.UnknownTopicOrPartition) {
		return w.checkFolder()
	}
	return nil
}

// checkFolder returns an error that ends the process if the data folder has stores, and has never been
// used with the present origin.
func (w *worker) checkFolder() error {
	if w.cfg.DataDir == "" {
		return nil
	}
	stores, err := w.cfg.Stores.Partitions()
	if err != nil || len(stores) == 0 {
		return err
	}
	entries, err := os.ReadDir(w.cfg.DataDir)
	if err != nil {
		return fmt.Errorf("look for the origin of the stores: %w", err)
	}
	var other *origin
	for _, e := range entries {
		if !strings.HasSuffix(e.Name(), originSuffix) {
			continue
		}
		if other, err = readOrigin(filepath.Join(w.cfg.DataDir, e.Name())); err != nil || other == nil || other.same(w.origin) {
			return err
		}
	}
	if other == nil {
		return nil
	}
	return w.otherOrigin(*other)
}

// otherOrigin returns the error for stores that would fill an empty changelog of another origin. Only
// an operator knows whether their own changelog is lost, or whether a setting is wrong.
func (w *worker) otherOrigin(o origin) error {
	return stopf("the stores in %s were filled from %v, but this processor is set to %v, which has no counts: correct KAFKA_BROKERS and the names of the topics, or give this processor a COUNTER_DATA_DIR of its own; if the counts should move for good, and no likes were copied to the new topics, delete the files changelog-*%s in that folder, and the stores will fill the new changelog",
		w.cfg.DataDir, o, w.origin, originSuffix)
}

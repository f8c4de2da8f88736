package count_test

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"

	"github.com/twmb/franz-go/pkg/kfake"

	"distributed-counter/internal/testing/race"
	"distributed-counter/processor/internal/pipelinetest"
)

const imageID = "5L6g3nShT-eMCtK--X86sw"

// clusterAt returns an empty cluster on a port, with a processor that uses f.
func clusterAt(t *testing.T, id string, port int, f *folder) *pipelinetest.Storage {
	s := pipelinetest.NewStorageWith(t, []kfake.Opt{kfake.ClusterID(id), kfake.Ports(port)})
	use(s, f)
	return s
}

// recordWithoutBrokers replaces the folder's origin with the file that releases without the field write.
func (f *folder) recordWithoutBrokers(t *testing.T) {
	const recorded = `{"cluster":"` + imageID + `","changelog":"video_clicks_partitioned-changelog","group":"g"}` + "\n"
	files, _ := filepath.Glob(filepath.Join(f.dir, "changelog-*-origin"))
	if len(files) != 1 {
		t.Fatalf("the folder has the origins %v, want one", files)
	}
	if err := os.WriteFile(files[0], []byte(recorded), 0o600); err != nil {
		t.Fatal(err)
	}
}

func TestAnotherContainerOfKafkaIsRefused(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFolder(t)
		bundled, own := clusterAt(t, imageID, 9001, f), clusterAt(t, imageID, 9002, f)
		both := fmt.Sprintf("from cluster %q, not %q: correct KAFKA_BROKERS", bundled.Cfg.Brokers[0], own.Cfg.Brokers[0])
		count(bundled, "cat", 7)
		own.Refuses(both)

		// An upgraded folder learns its brokers at the next start.
		f.recordWithoutBrokers(t)
		count(bundled, "cat", 3)
		bundled.Want("cat", 10)
		own.Refuses(both)
	})
}

func TestStoresFillTheirOwnEmptiedCluster(t *testing.T) {
	race.SkipSlow(t)
	for name, tt := range map[string]struct {
		id      string
		port    int
		oldFile bool
	}{
		"the image's id at the same address":  {imageID, 9001, false},
		"an id of its own at another address": {"own", 9002, false},
		"an origin without brokers":           {imageID, 9002, true},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				f := newFolder(t)
				count(clusterAt(t, tt.id, 9001, f), "cat", 7)
				if tt.oldFile {
					f.recordWithoutBrokers(t)
				}
				emptied := clusterAt(t, tt.id, tt.port, f)
				count(emptied, "cat", 1)
				if sum, total := emptied.Finals("cat"); sum != 1 || total != 8 {
					t.Errorf("final counts add up to %d, and the total is %d; want 1 and 8", sum, total)
				}
			})
		})
	}
}

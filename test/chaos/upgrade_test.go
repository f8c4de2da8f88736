//go:build unix

package chaos_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/testing/program"
)

// lastRelease returns the tag of the newest release before the present commit. If there
// is no such tag, it returns the commit of the newest release in the changelog.
func lastRelease(t *testing.T) string {
	t.Helper()
	tags, err := exec.Command("git", "tag", "--list", "v[0-9]*", "--merged", "HEAD", "--no-contains", "HEAD", "--sort=-version:refname").Output()
	if err != nil {
		t.Fatalf("list the tags: %v: this test needs a clone of the repository", err)
	}
	for tag := range strings.FieldsSeq(string(tags)) {
		if !strings.Contains(tag, "-") { // not a pre-release
			return tag
		}
	}
	changelog, err := os.ReadFile(filepath.Join(root(t), "CHANGELOG.md"))
	commit := regexp.MustCompile(`(?m)^Released on \S+, from commit ([0-9a-f]{8})\.$`).FindSubmatch(changelog)
	if commit == nil {
		t.Fatalf("find a release in CHANGELOG.md: none, error %v", err)
	}
	return string(commit[1])
}

// buildRelease builds programs from the sources of a tag or commit, and returns their
// folder.
func buildRelease(t *testing.T, release string, programs ...string) string {
	t.Helper()
	source, bin := t.TempDir(), t.TempDir()
	const script = `set -e -o pipefail; git archive "$1" | tar -x -C "$2"; cd "$2"; shift 2
		GOFLAGS= scripts/build/go.sh go build -buildvcs=false -o "$@"`
	cmd := exec.Command("bash", append([]string{"-c", script, "build", release, source, bin + "/"}, programs...)...)
	cmd.Dir = root(t)
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("build %s: %v: in a shallow clone, run git fetch --unshallow --tags first\n%s", release, err, out)
	}
	return bin
}

// buildPresent builds this version's programs and the judge, and returns their folder. It links RocksDB as
// "make build" does, so that the library that is shipped opens the stores of other releases.
func buildPresent(t *testing.T) string {
	t.Helper()
	flags, err := exec.CommandContext(t.Context(), filepath.Join(root(t), "scripts/build/static-rocksdb.sh")).Output()
	if err != nil {
		t.Fatalf("ask how to link RocksDB: %v", err)
	}
	return program.Build(t, "-ldflags="+strings.TrimSpace(string(flags)),
		"./processor", "./functions", "./counter", "./test/chaos/judge/cmd/judge")
}

// TestUpgrade begins with a fleet of the last release. Under load, it upgrades the
// processes to this version one by one, and then downgrades them again. Each version must be able to
// use or rebuild the stores of the other version, and to read its changelog. One processor loses its store
// in the upgrade and again in the downgrade, and must restore the store from the changelog.
// The counts are checked by the judge, and by "counter audit" of each version.
func TestUpgrade(t *testing.T) {
	s := shortSetup(needLong(t))
	release := lastRelease(t)
	present, last := buildPresent(t), buildRelease(t, release, "./processor", "./functions", "./counter")
	s.bin = present
	w := newWorld(t, s)
	w.bin = last // from now on, each process that starts runs the last release
	w.replaceAPI()
	w.addProcessors(3)
	w.startLoad()
	time.Sleep(3 * pane)
	for _, step := range []struct{ name, bin string }{{"this version", present}, {release, last}} {
		w.bin = step.bin
		for i, p := range w.processors {
			w.Logf("%v is replaced by %s", p, step.name)
			if err := p.terminate(15 * time.Second); err != nil {
				w.Fatalf("after SIGTERM %v ended with %v\n%s", p, err, p.tail(20))
			}
			if i == 1 {
				p.data = filepath.Join(t.TempDir(), "empty")
			}
			p.start()
			w.settle()
			w.pause(pane, 2*pane) // both versions publish side by side
		}
		w.replaceAPI()
		w.checkLoad()
	}
	w.calm()
	time.Sleep(3 * pane)
	w.checkProcesses()
	w.mustHold()
	w.bin = present
	w.mustBeExact()
}

func (w *world) replaceAPI() {
	w.Helper()
	w.api.kill()
	w.startAPI()
}

// TestBrokerUpgrade upgrades three brokers one after the other, from the Kafka version
// oldestKafka to KAFKA_VERSION or its default. Then it raises the cluster's feature levels, which
// changes the transaction protocol. Meanwhile, two processors keep counting without a restart.
func TestBrokerUpgrade(t *testing.T) {
	needLong(t)
	brokers := startBrokers(t, workDir(t), false, "KAFKA_VERSION="+oldestKafka)
	w := newTenant(t, brokers[0], build(t, nil, "./processor", "./counter"), "COUNTER_REPLICATION=3")
	w.begin()
	second := w.addProcessor()
	likeUntil := func(what string, is func() bool) {
		t.Helper()
		eventually(t, patience, what, func() bool {
			w.like(4)
			time.Sleep(200 * time.Millisecond)
			return is()
		})
		w.count(10)
	}
	likeUntil("the second processor is ready", second.ready)
	for _, b := range brokers {
		t.Logf("%s is upgraded", b.name)
		b.process.exitExpected = true
		b.process.signal(syscall.SIGTERM)
		likeUntil("the broker has stopped", func() bool { return !b.process.running() })
		b.env = append(b.env, "KAFKA_VERSION="+os.Getenv("KAFKA_VERSION"))
		b.launch()
		likeUntil("all replicas are in sync", w.inSync)
	}
	likeUntil("the feature levels are raised", w.raiseFeatures)
	w.count(100)
	likeUntil("the second processor is ready", second.ready)
	w.awaitReady()
	w.mustBeExact()
}

// oldestKafka is the oldest version of Kafka that the counter was tried on.
const oldestKafka = "3.9.2"

// inSync reports whether each partition has three replicas that are in sync.
func (w *world) inSync() bool {
	topics, err := w.admin.ListTopicsWithInternal(w.Context())
	all := err == nil
	topics.EachPartition(func(p kadm.PartitionDetail) { all = all && len(p.ISR) == 3 })
	return all
}

// raiseFeatures asks Kafka to raise metadata.version and transaction.version to the highest
// levels that it supports. It reports whether both were already at those levels.
func (w *world) raiseFeatures() (raised bool) {
	w.Helper()
	cl := w.dial()
	defer cl.Close()
	versions, err := kmsg.NewPtrApiVersionsRequest().RequestWith(w.Context(), cl)
	if err != nil {
		return false
	}
	for _, name := range []string{"metadata.version", "transaction.version"} {
		i := slices.IndexFunc(versions.SupportedFeatures, func(f kmsg.ApiVersionsResponseSupportedFeature) bool { return f.Name == name })
		if i < 0 {
			w.Fatalf("the broker does not support the feature %s", name)
		}
		newest := versions.SupportedFeatures[i].MaxVersion
		if slices.ContainsFunc(versions.FinalizedFeatures, func(f kmsg.ApiVersionsResponseFinalizedFeature) bool {
			return f.Name == name && f.MaxVersionLevel == newest
		}) {
			continue
		}
		req := kmsg.NewPtrUpdateFeaturesRequest()
		req.FeatureUpdates = []kmsg.UpdateFeaturesRequestFeatureUpdate{{Feature: name, MaxVersionLevel: newest, UpgradeType: 1}}
		resp, err := req.RequestWith(w.Context(), cl)
		if err == nil {
			err = kerr.ErrorForCode(resp.ErrorCode)
		}
		w.Logf("raise %s to %d: %v", name, newest, err)
		return false
	}
	return true
}

package chaos_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// TestBrokersDiskFull fills the disks of two of three brokers, one after the other. When one
// broker has failed, counting goes on. When two have failed, the processor reports that it
// is held up. Once the brokers have space and run again, every like is counted once.
func TestBrokersDiskFull(t *testing.T) {
	needLong(t)
	dir := workDir(t)
	for _, data := range []string{"kafka-2", "kafka-3"} {
		mountSmallDisk(t, filepath.Join(dir, data))
	}
	brokers := startBrokers(t, dir, false)
	w := newTenant(t, brokers[0], build(t, nil, "./processor", "./counter"), "COUNTER_REPLICATION=3")
	w.begin()

	w.like(20) // the disk gets full while these likes are being counted
	free2 := brokers[1].fillDisk()
	w.awaitLeaders()
	w.count(20)
	w.awaitReady()

	w.like(20)
	began := time.Now()
	free3 := brokers[2].fillDisk()
	w.awaitHoldUp(began, "a broker does not answer", "broker 3")

	free2()
	free3()
	brokers[1].launch()
	brokers[2].launch()
	w.awaitLeaders()
	w.awaitReady()
	w.awaitCounts()
	w.count(10)
	w.mustBeExact()
}

// fillDisk fills the broker's disk, and waits until the broker has ended for lack of space.
// It returns a function that frees the space.
func (b *broker) fillDisk() (free func()) {
	b.t.Helper()
	b.process.exitExpected = true
	free = fillDisk(b.t, b.data)
	eventually(b.t, patience, b.name+" has ended", func() bool { return !b.process.running() })
	log, err := os.ReadFile(b.process.Log)
	if err != nil {
		b.t.Fatal(err)
	}
	if !strings.Contains(string(log), "No space left on device") {
		b.t.Fatalf("%s has ended, but not for lack of space:\n%s", b.name, b.process.tail(20))
	}
	return free
}

//go:build unix

package chaos_test

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// TestRemediesOnThreeBrokers carries out remedies that the programs print. It covers the remedies that need
// real replicas or Kafka's own commands. The test starts with two problems: the topics have only one
// copy each, and the brokers use the transaction protocol of Kafka 3.
func TestRemediesOnThreeBrokers(t *testing.T) {
	needLong(t)
	brokers := startBrokers(t, workDir(t), false)
	w := newTenant(t, brokers[0], build(t, nil, "./processor", "./counter"), "COUNTER_REPLICATION=1")
	w.run("kafka-features.sh --bootstrap-server " + brokers[0].client + " downgrade --feature transaction.version=0")
	w.begin()
	w.stop()
	w.store = append(w.store, "COUNTER_REPLICATION=3")
	began := time.Now()
	w.processor.start()
	w.awaitLine(began, "fewer copies", "assign its partitions to more brokers with kafka-reassign-partitions.sh")
	w.awaitLine(began, "transaction.version")
	w.like(10)

	w.obey(w.processor.warning(began, "transaction.version"))
	w.count(10)
	w.awaitCounter("assign their partitions to more brokers with kafka-reassign-partitions.sh, then run this command again",
		"settings", "--check")
	w.reassignAll(1, 2, 3)
	eventually(t, patience, "all replicas are in sync", w.inSync)
	if _, out, _ := w.counter("settings", "--check"); strings.Contains(out, "fewer copies") {
		t.Errorf("after the remedy, counter settings --check prints: %s", out)
	}
	began = time.Now()
	w.restart()
	w.count(10)
	for _, words := range []string{"fewer copies", "transaction.version"} {
		if line := w.processor.warning(began, words); line != "" {
			t.Errorf("after the remedy, the processor logs: %s", line)
		}
	}

	brokers[2].kill()
	w.awaitCounter("start the brokers that are down, before another one fails", "status")
	w.like(10)
	brokers[2].launch()
	eventually(t, kafkaWithin, "all replicas are in sync again", w.inSync)
	w.mustWork("status")
	w.count(10)
	w.mustBeExact()
}

// awaitCounter waits until a command for operators prints a remedy.
func (t *tenant) awaitCounter(remedy string, args ...string) {
	t.Helper()
	eventually(t.T, patience, fmt.Sprintf("counter %s prints %q", args[0], remedy), func() bool {
		_, out, _ := t.counter(append(args, "--output", "json")...)
		return strings.Contains(out, remedy)
	})
}

// reassignAll assigns all partitions of the counter's topics to the given brokers, using
// kafka-reassign-partitions.sh.
func (t *tenant) reassignAll(brokers ...int32) {
	t.Helper()
	topics, err := t.admin.ListTopics(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	var moves []map[string]any
	for _, topic := range topics {
		for p := range topic.Partitions {
			moves = append(moves, map[string]any{"topic": topic.Topic, "partition": p, "replicas": brokers})
		}
	}
	plan, err := json.Marshal(map[string]any{"version": 1, "partitions": moves})
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.dir, "reassignment.json")
	if err := os.WriteFile(file, plan, 0o644); err != nil {
		t.Fatal(err)
	}
	t.run("kafka-reassign-partitions.sh --bootstrap-server " + t.broker.client + " --execute --reassignment-json-file " + file)
}

//go:build unix

package chaos_test

import (
	"testing"
	"time"
)

// TestRottenChangelog damages the changelog on the disk of the only broker, while the only
// processor runs. The scrub must find the damage and log a remedy. The test carries out that remedy, and
// then checks that a restore from the changelog yields all totals.
func TestRottenChangelog(t *testing.T) {
	needLong(t)
	b := startBroker(t, workDir(t), true)
	w := newTenant(t, b, build(t, nil, "./processor", "./counter"))
	began := time.Now()
	w.begin()
	b.damage(w.topics.Changelog)
	w.count(10)
	w.awaitLine(began, "a restore would fail", "is damaged", "Rebuild topics from the stores")
	if n := w.scrape(w.processor.admin)["likes_damaged_changelogs"]; n == 0 {
		t.Error("likes_damaged_changelogs is 0")
	}
	w.count(10)
	deleted := time.Now()
	w.deleteTopic(w.topics.Changelog)
	w.awaitLine(deleted, "writing them again from the store")
	w.count(10)
	w.afterLostTotals()
	w.mustBeExact()
}

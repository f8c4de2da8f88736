package pipeline_test

import (
	"bytes"
	"strings"
	"testing"
)

// If the state is in RocksDB, neither the log nor a health check reports that it is kept in memory.
func TestStateInRocksDBIsNotReported(t *testing.T) {
	for _, store := range []string{"auto", "rocksdb"} {
		var log bytes.Buffer
		_, health := loggedConfig(t, &log, "COUNTER_STORE="+store)
		if checks := health.Report().Checks; len(checks) != 1 || strings.Contains(log.String(), "memory") {
			t.Errorf("COUNTER_STORE=%s: log %q, checks %+v, want no mention of memory", store, log.String(), checks)
		}
	}
}

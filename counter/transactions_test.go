package main

import (
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/testing/kafkatest"
)

// Another program's open transaction is listed, and is aborted only after the user confirms.
func TestAbortTransaction(t *testing.T) {
	t.Parallel()
	s := startStack(t)
	cl := s.client(kgo.TransactionalID("stranger"), kgo.RecordPartitioner(kgo.ManualPartitioner()))
	if err := cl.BeginTransaction(); err != nil {
		t.Fatal(err)
	}
	r := &kgo.Record{Topic: "video_clicks_ingestion", Partition: 1, Value: []byte("cat")}
	kafkatest.Produce(t, cl, r)
	for _, tc := range []struct {
		args         string
		status       int
		out, errText string
	}{
		{"transactions stranger", exitGood, "video_clicks_ingestion/1", ""},
		{"transactions --abort", exitGood, "", "nothing to end"}, // the transaction has not been open for too long
		{"transactions --abort stranger", exitUnknown, "", "there was no answer, so nothing was changed"},
		{"transactions stranger", exitGood, "video_clicks_ingestion/1", ""},
		{"transactions --abort --yes stranger", exitGood, "", "transaction aborted"},
		{"transactions stranger", exitGood, "no such transaction is open", ""},
	} {
		status, out, errOut := execute(t, s.environ, strings.Fields(tc.args)...)
		if status != tc.status || !strings.Contains(out, tc.out) || !strings.Contains(errOut, tc.errText) {
			t.Errorf("counter %s: status %d, want %d\nprinted %s\nerrors %s", tc.args, status, tc.status, out, errOut)
		}
	}
	if err := cl.EndTransaction(t.Context(), kgo.TryCommit); err == nil {
		t.Error("the transaction could still be committed")
	}
	s.like("cat", 1)
	s.eventually("counting goes on after the abort", func() bool {
		status, out, _ := execute(t, s.environ, "status")
		return status == exitGood && !strings.Contains(out, "no count is final yet")
	})
}

package main

import (
	"bytes"
	"context"
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/testing/kafkatest"
	"distributed-counter/likes"
)

// execute runs a command line with an environment, and returns its exit status
// and what it printed.
func execute(t *testing.T, environ []string, args ...string) (status int, out, errOut string) {
	t.Helper()
	var stdout, stderr bytes.Buffer
	status = run(t.Context(), args, &console{in: strings.NewReader(""), out: &stdout, err: &stderr, environ: environ})
	return status, stdout.String(), stderr.String()
}

func TestExitStatus(t *testing.T) {
	for _, tc := range []struct {
		args    string
		env     string
		status  int
		out     string // a part of the output
		errText string // a part of the error output
	}{
		{args: "--help", out: "Exit status: 0"},
		{args: "", out: "Every day:\n  status "},
		{args: "--version", out: "counter "},
		{args: "--help", env: "COUNTER_PANE=x", out: "Exit status: 0"},
		{args: "completion bash", env: "COUNTER_PANE=x", out: "bash completion"},
		{args: "__complete watch --output j", env: "COUNTER_PANE=x", out: "json", errText: "Completion"},
		{args: "stauts", status: exitUnknown, errText: `unknown command "stauts"`},
		{args: "watch --output yaml", status: exitUnknown, errText: "expected table or json"},
		{args: "watch", env: "COUNTER_PANE=x", status: exitUnknown, errText: `COUNTER_PANE is "x"`},
		{args: "settings", out: "COUNTER_PANE"},
		{args: "settings", env: "COUNTER_PANE=x", status: exitFinding, out: "a process would not start"},
	} {
		status, out, errOut := execute(t, []string{tc.env}, strings.Fields(tc.args)...)
		if status != tc.status || !strings.Contains(out, tc.out) || !strings.Contains(errOut, tc.errText) {
			t.Errorf("counter %s with %s: status %d, want %d\nprinted %.300s\nerrors %.300s", tc.args, tc.env, status, tc.status, out, errOut)
		}
	}
}

func TestIDThatBeginsWithADash(t *testing.T) {
	const remedy = "then --, and then"
	for _, verb := range []string{"merge", "inspect", "erase", "watch", "token", "backup", "restore", "import", "transactions"} {
		for _, id := range []string{"-D2IEZbn5Xs", "--x1", "---", "-oops"} {
			if status, _, errOut := execute(t, nil, verb, id); status != exitUnknown || !strings.Contains(errOut, remedy) {
				t.Errorf("counter %s %s: status %d: %s", verb, id, status, errOut)
			}
		}
	}
	if _, _, errOut := execute(t, nil, "status", "-x"); strings.Contains(errOut, remedy) {
		t.Errorf("a command without arguments: %s", errOut)
	}
	inSite(t, func(s *site) {
		s.Produce(&kgo.Record{Topic: s.topics.Ingestion, Value: []byte("-D2IEZbn5Xs")})
		s.prints("erase --yes -- -D2IEZbn5Xs", "erased 1 video")
	})
}

func TestSettingsAreWhatAProcessUses(t *testing.T) {
	env := []string{"KAFKA_BROKER_URL=kafka://k1:9092", "COUNTER_KAFKA_PASSWORD=secret", "COUNTER_KAFKA_USER=u", "COUNTER_KAFKA_SASL=plain"}
	status, out, _ := execute(t, env, "settings", "--output", "json")
	var report settingsReport
	if err := json.Unmarshal([]byte(out), &report); err != nil || status != exitGood {
		t.Fatalf("status %d, %v: %s", status, err, out)
	}
	got := make(map[string]settingRow)
	for _, row := range report.Settings {
		got[row.Name] = row
	}
	for _, want := range []settingRow{
		{"KAFKA_BROKERS", "kafka://k1:9092", "KAFKA_BROKER_URL"},
		{"COUNTER_KAFKA_PASSWORD", "(hidden)", "COUNTER_KAFKA_PASSWORD"},
		{"COUNTER_PANE", "1m", ""},
	} {
		if got[want.Name] != want {
			t.Errorf("got %+v, want %+v", got[want.Name], want)
		}
	}
	if strings.Contains(out, "secret") {
		t.Error("the password is printed")
	}
}

// "counter watch" prints only the records of the given videos.
func TestWatch(t *testing.T) {
	topics := likes.DefaultTopics()
	names := append([]string{topics.Live}, topics.Aggregations[:]...)
	cluster := kafkatest.Start(t, kfake.SeedTopics(1, names...))
	cl := cluster.Client()
	start := time.Unix(0, 0).UTC()
	for _, id := range []likes.VideoID{"dog", "cat"} {
		f := likes.Final{Type: "1min", Video: id, Count: 2, Start: start, End: start.Add(time.Minute), Total: 5}
		r := &kgo.Record{Topic: topics.Aggregations[0], Key: []byte(id), Value: f.Append(nil)}
		kafkatest.Produce(t, cl, r)
	}
	ctx, stop := context.WithTimeout(t.Context(), 20*time.Second)
	defer stop()
	var out writer = func(line string) {
		if !strings.HasPrefix(line, `{"type":"1min","video_uid":"cat","count":2,`) {
			t.Errorf("printed %q", line)
		}
		stop()
	}
	c := &console{out: out, err: new(bytes.Buffer), environ: []string{"KAFKA_BROKERS=" + cluster.ListenAddrs()[0]}}
	if status := run(ctx, []string{"watch", "cat", "-o", "json"}, c); status != exitGood {
		t.Errorf("status %d", status)
	}
	if ctx.Err() != context.Canceled {
		t.Error("nothing was printed")
	}
}

// writer is an io.Writer that calls the function with the text of each write.
type writer func(string)

func (w writer) Write(p []byte) (int, error) {
	w(string(p))
	return len(p), nil
}

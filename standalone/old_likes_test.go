//go:build unix

package main_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/testing/kafkatest"
	"distributed-counter/internal/testing/program"
	"distributed-counter/internal/testing/race"
	"distributed-counter/likes"
)

// The manual's recipe counts each old like in its own minute. Its example gets a day of three years ago, and one untidy row.
func TestFillingInOldLikes(t *testing.T) {
	race.SkipShort(t)
	t.Parallel()
	_, section, _ := strings.Cut(read(t, "../docs/reference/import.md"), "# Count old likes through Kafka\n")
	block := func(language string) string {
		found := regexp.MustCompile("(?s)```" + language + "\n(.*?)```").FindStringSubmatch(section)
		if found == nil {
			t.Fatalf("the recipe has no block of %s", language)
		}
		return found[1]
	}
	day := time.Now().UTC().AddDate(-3, 0, 0).Format(time.DateOnly)
	clone := &session{dir: t.TempDir()}
	for name, text := range map[string]string{
		"go.mod": read(t, "../go.mod"), "go.sum": read(t, "../go.sum"),
		"docs/examples/fill.go": read(t, "../docs/examples/fill.go"),
		"old-likes.csv":         strings.NewReplacer("2026-01-31", day, ",dog\n", ", dog \r").Replace(block("csv")),
	} {
		if err := clone.write(name, text); err != nil {
			t.Fatal(err)
		}
	}

	cluster, dist := kafkatest.Start(t), program.Shared(t, "./processor", "./counter")
	shell := func(script string) *exec.Cmd {
		cmd := exec.CommandContext(t.Context(), "sh", "-c", script)
		cmd.Dir = clone.dir
		cmd.Env = append(os.Environ(), "PATH="+dist+":"+os.Getenv("PATH"), "LOG_LEVEL=warn", "COUNTER_STORE=memory",
			"KAFKA_BROKERS="+strings.Join(cluster.ListenAddrs(), ","))
		return cmd
	}
	recipe := program.Start(t, shell(block("sh"))) // the processor runs until the test ends

	minutes := cluster.Client(kgo.ConsumeTopics(likes.DefaultTopics().Aggregations[0]),
		kgo.FetchIsolationLevel(kgo.ReadCommitted()), kgo.MetadataMinAge(100*time.Millisecond),
		kgo.MetadataMaxAge(100*time.Millisecond))
	got, want := map[string]string{}, map[string]string{
		"dog " + day + " 08:00:00": "1, late 0", "cat " + day + " 09:15:00": "2, late 0",
	}
	for end := time.Now().Add(3 * time.Minute); len(got) < len(want) && time.Now().Before(end); {
		if !recipe.Running() {
			t.Fatalf("the recipe has ended: %v", recipe.Cmd.ProcessState)
		}
		kafkatest.Poll(t, minutes, 100*time.Millisecond, func(r *kgo.Record) {
			var f likes.Final
			if err := json.Unmarshal(r.Value, &f); err != nil {
				t.Fatal(err)
			}
			got[fmt.Sprint(f.Video, " ", f.Start.UTC().Format(time.DateTime))] = fmt.Sprint(f.Count, ", late ", f.Late)
		})
	}
	if !maps.Equal(got, want) {
		t.Errorf("the final counts of minutes are %v, want %v", got, want)
	}
	exports, _, _ := strings.Cut(block("sh"), "\n")
	if out, err := shell(exports + "\ncounter settings --check").CombinedOutput(); err != nil {
		t.Errorf("the topic is not as a processor would create it: %v\n%s", err, out)
	}
}

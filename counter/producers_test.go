package main

import (
	"encoding/json"
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"distributed-counter/counter/internal/inspect"
	"distributed-counter/counter/internal/status"
	"distributed-counter/internal/testing/program"
	"distributed-counter/internal/testing/tool"
	"distributed-counter/test/fleettest/stacktest"
)

var clients = flag.Bool("clients", false, "run the examples of docs/reference/topics.md: see scripts/test/topic-clients.sh")

// A like that is sent over HTTP, and repeated by an example of the manual, counts once.
func TestProducersOfTheManual(t *testing.T) {
	if !*clients {
		t.Skip("needs other Kafka clients: run make test-clients")
	}
	kcat := regexp.MustCompile(`echo cat \| kcat .*`).FindString(fromManual(t, "reference/topics.md"))
	producers := []struct {
		video, source, file string
		command             []string
		want                int64
	}{
		{"by-kcat", kcat, "like.sh", []string{"sh"}, 1},
		{"by-go", fromManual(t, "examples/like.go"), "like.go", []string{"go", "run"}, 1},
		{"by-java", fromManual(t, "examples/Like.java"), "Like.java", []string{"java"}, 1},
		{"by-python", fromManual(t, "examples/like.py"), "like.py", []string{"python3"}, 1},
		// This shows that the example's key tells the partitioners apart.
		{"by-crc32", strings.Replace(kcat, "murmur2_random", "consistent_random", 1), "like.sh", []string{"sh"}, 2},
	}
	for _, program := range []string{"kcat", "java", "python3"} {
		if _, err := exec.LookPath(program); err != nil {
			tool.Missing(t, program)
		}
	}

	r := startStack(t)
	const key = "like-41"
	for _, p := range producers {
		r.likeWithKey(p.video, key)
		source := strings.ReplaceAll(p.source, "localhost:9094", r.at.Kafka[0])
		file := filepath.Join(t.TempDir(), p.file)
		if err := os.WriteFile(file, regexp.MustCompile(`\bcat\b`).ReplaceAll([]byte(source), []byte(p.video)), 0o600); err != nil {
			t.Fatal(err)
		}
		if out, err := exec.CommandContext(t.Context(), p.command[0], append(p.command[1:], file)...).CombinedOutput(); err != nil {
			t.Fatalf("%s: %v\n%s", p.video, err, out)
		}
	}

	sent := time.Now()
	var status status.Status
	r.eventually("all likes are in final counts", func() bool {
		r.decode(&status, "status")
		return status.FinalUntil.After(sent)
	})
	records := r.ingested()
	for _, p := range producers {
		var got inspect.Inspection
		if r.decode(&got, "inspect", p.video); records[p.video] != 2 || got.Published != p.want {
			t.Errorf("%s: %d records count as %d likes, want 2 and %d", p.video, records[p.video], got.Published, p.want)
		}
	}
	if len(status.Problems) != 1 || !strings.Contains(status.Problems[0].What, "by-crc32") || len(status.Warnings) > 0 {
		t.Errorf("problems %+v and warnings %+v, want only the key of by-crc32", status.Problems, status.Warnings)
	}
}

// Each reader in docs/examples prints a final count.
func TestReadersOfTheManual(t *testing.T) {
	if !*clients {
		t.Skip("needs other Kafka clients: run make test-clients")
	}
	r := startStack(t)
	r.likeWithKey("liked-video", "like-41")
	for name, command := range map[string]string{"counts.go": "go run", "Counts.java": "java", "counts.py": "python3 -u"} {
		file := filepath.Join(t.TempDir(), name)
		local := strings.NewReplacer("localhost:9094", r.at.Kafka[0], "my-program", name)
		if err := os.WriteFile(file, []byte(local.Replace(fromManual(t, "examples/"+name))), 0o600); err != nil {
			t.Fatal(err)
		}
		program.Start(t, exec.CommandContext(t.Context(), "sh", "-c", command+` "$0" >"$0.out"`, file))
		r.eventually(name+" prints the final count", func() bool {
			printed, _ := os.ReadFile(file + ".out")
			return strings.Contains(string(printed), "liked-video")
		})
	}
}

// fromManual returns the text of a file in docs.
func fromManual(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile("../docs/" + name)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func (r *running) likeWithKey(video, key string) {
	r.t.Helper()
	stacktest.LikeWithKey(r.t, r.at.API, video, `"`+key+`"`)
}

// decode runs a command, and decodes its JSON output.
func (r *running) decode(into any, args ...string) {
	r.t.Helper()
	var out, log strings.Builder
	run(r.t.Context(), append(args, "-o", "json"), &console{out: &out, err: &log, environ: r.environ})
	if err := json.Unmarshal([]byte(out.String()), into); err != nil {
		r.t.Fatalf("counter %v: %v: %s%s", args, err, &out, &log)
	}
}

// ingested returns the number of each video's records in the ingestion topic.
func (r *running) ingested() map[string]int {
	r.t.Helper()
	out, err := exec.CommandContext(r.t.Context(), "kcat", "-C", "-e", "-q", "-b", r.at.Kafka[0], "-t", "video_clicks_ingestion").Output()
	if err != nil {
		r.t.Fatal(err)
	}
	records := make(map[string]int)
	for video := range strings.FieldsSeq(string(out)) {
		records[video]++
	}
	return records
}

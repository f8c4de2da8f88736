package window_test

import (
	"bufio"
	"bytes"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

var rewrite = flag.Bool("rewrite", false, "rewrite the outputs in testdata/*.txt and the golden bytes")

// The files testdata/*.txt are test scripts. Each step of a script has commands, then a line "----", then
// the output of the commands, then an empty line. A line that begins with # is a comment.
// Panes are a minute long, and the grace is 5 s. Times are hours, minutes and seconds after the Unix epoch. The flag
// -rewrite replaces the outputs in the files with what the commands print now.
//
// These commands drive the combiner of ingestion partition S. A combiner is created when it gets its first command. The
// repartition topic has one partition:
//
//	ingestion S like VIDEO@MM:SS[.mmm] [xN] …  add N likes or, if N is negative, one record that takes −N likes back;
//	                                           key=K instead of xN: add one like with this idempotency key. There is
//	                                           room for three keys, which are remembered for two minutes. \t in VIDEO
//	                                           is a tab, which makes the id invalid
//	ingestion S idle MM:SS                     the watermark advances to this instant
//	ingestion S flush [of=N]                   commit to the repartition topic; N is how many ingestion partitions
//	                                           there are, by default the highest S so far, plus one
//	ingestion S abort                          flush, but abort the transaction, and start the combiner again
//
// These commands drive member M, which is A (the default), B or C. A member stands for a processor, and has a
// counter and a store:
//
//	[M] fold [N]              fold N records of the repartition topic, by default all
//	[M] plan [limit=N]        plan a chunk, print it, and drop it
//	[M] publish [limit=N]     plan, commit, apply
//	[M] commit [limit=N]      plan and commit, but do not apply, as if the outcome were unknown
//	[M] running N             print the running counts of up to N videos
//	[M] follow [N]            take over N chunks that other members committed, by default all
//	[M] crash [lost]          start again; with the word "lost", first restore the store from the changelog
//	[M] forget [N]            start again after the changelog has lost its last N chunks
//	[M] show                  print the state of the counter
//	[M] skip                  fold the record after the next one, as if the next one were missing
//	[M] foreign               fold a record with panes of another length
func TestScripts(t *testing.T) {
	files, err := filepath.Glob("testdata/*.txt")
	if err != nil || len(files) == 0 {
		t.Fatalf("no scripts: %v", err)
	}
	for _, file := range files {
		t.Run(strings.TrimSuffix(filepath.Base(file), ".txt"), func(t *testing.T) {
			want, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			got := runScript(t, want)
			if *rewrite {
				if err := os.WriteFile(file, got, 0o644); err != nil {
					t.Fatal(err)
				}
				return
			}
			compareLines(t, file, got, want)
		})
	}
}

// runScript runs a script, and returns the script's text with the outputs replaced by what the commands print now.
func runScript(t *testing.T, script []byte) []byte {
	var out bytes.Buffer
	s := newStory()
	answering := false
	var answer strings.Builder
	scan := bufio.NewScanner(bytes.NewReader(script))
	for scan.Scan() {
		line := scan.Text()
		switch {
		case answering && line != "":
			continue // skip the output of an earlier run
		case line == "":
			answering = false
		case line == "----":
			answering = true
			out.WriteString("----\n" + answer.String())
			answer.Reset()
			continue
		case !strings.HasPrefix(line, "#"):
			answer.WriteString(s.run(line))
		}
		out.WriteString(line + "\n")
	}
	if answer.Len() > 0 {
		t.Errorf("the script's last commands are not followed by a line \"----\", but they print: %s", answer.String())
	}
	return out.Bytes()
}

func compareLines(t *testing.T, file string, got, want []byte) {
	t.Helper()
	g, w := strings.Split(string(got), "\n"), strings.Split(string(want), "\n")
	for i := range min(len(g), len(w)) {
		if g[i] != w[i] {
			t.Fatalf("%s:%d:\n got %s\nwant %s\n"+
				"(to accept the new output: go test ./processor/window -run Scripts -rewrite)",
				file, i+1, g[i], w[i])
		}
	}
	if len(g) != len(w) {
		t.Fatalf("%s: got %d lines, want %d", file, len(g), len(w))
	}
}

// clock writes milliseconds since the epoch as 01:30, 01:30.250 or 2:01:30.
func clock(ms int64) string {
	if ms < 0 {
		return "-" + clock(-ms)
	}
	s := fmt.Sprintf("%02d:%02d", ms/60_000%60, ms/1000%60)
	if ms >= 3_600_000 {
		s = fmt.Sprintf("%d:%s", ms/3_600_000, s)
	}
	if ms%1000 != 0 {
		s += fmt.Sprintf(".%03d", ms%1000)
	}
	return s
}

func parseClock(s string) (ms int64, err error) {
	for chunk := range strings.SplitSeq(s, ":") {
		seconds, fraction, _ := strings.Cut(chunk, ".")
		var n, f int64
		if _, err := fmt.Sscanf(seconds, "%d", &n); err != nil {
			return 0, fmt.Errorf("time %q: %w", s, err)
		}
		if fraction != "" {
			if _, err := fmt.Sscanf((fraction + "000")[:3], "%d", &f); err != nil {
				return 0, fmt.Errorf("time %q: %w", s, err)
			}
		}
		ms = ms*60 + n*1000 + f
	}
	return ms, nil
}

//go:build unix

package chaos_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"time"
)

// awaitHoldUp waits until the processor reports that it cannot count: it is not
// ready, a metric shows that a task is held up, and the log has a warning or an error
// that contains all the given words. Lines logged before the given time are ignored.
func (t *tenant) awaitHoldUp(since time.Time, words ...string) {
	t.Helper()
	eventually(t.T, patience, "the processor reports that it is held up", func() bool {
		t.checkRunning()
		return t.processor.readyz() == http.StatusServiceUnavailable && t.scrape(t.processor.admin)["likes_held_up_tasks"] > 0
	})
	t.awaitLine(since, words...)
}

// awaitLine waits until the processor has logged a warning or an error that contains
// all the given words. Lines logged before the given time are ignored.
func (t *tenant) awaitLine(since time.Time, words ...string) {
	t.Helper()
	eventually(t.T, patience, fmt.Sprintf("the processor has logged a warning with the words %q", words), func() bool {
		line := t.processor.warning(since, words...)
		if line != "" {
			t.Logf("the processor: %s", line)
		}
		return line != ""
	})
}

// awaitRefusal waits until the processor has ended with a message that contains
// all the words, and returns that message.
func (t *tenant) awaitRefusal(words ...string) string {
	t.Helper()
	if err := t.processor.Wait(patience); err == nil || t.processor.running() {
		t.Fatalf("want the processor to end with an error, got: %v", err)
	}
	line := t.processor.tail(1)
	if lacks(line, words) {
		t.Errorf("the processor's last message must contain the words %q, but it is: %s", words, line)
	}
	return line
}

// kafkaCommand matches a call of one of Kafka's own commands in a message. A comma ends it, except within a word.
var kafkaCommand = regexp.MustCompile(`kafka-[a-z-]+\.sh( [^ ,"]+(,[^ ,"]+)*)+`)

// obey runs the command that a message contains, exactly as it is written there.
func (t *tenant) obey(message string) {
	t.Helper()
	command := kafkaCommand.FindString(message)
	if command == "" {
		t.Fatalf("no command in the message: %s", message)
	}
	t.run(command)
}

// run runs one of Kafka's own commands.
func (t *tenant) run(command string) {
	t.Helper()
	kafka := exec.Command("bash", "-c", command)
	kafka.Env = append(os.Environ(), "PATH="+filepath.Join(root(t.T), "deploy", "kafka", "bin")+":"+os.Getenv("PATH"))
	out, err := kafka.CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v\n%s", command, err, out)
	}
	t.Logf("%s: %s", command, bytes.TrimSpace(out))
}

// startAgain starts a processor that has refused to run. Call it after removing the cause of
// the refusal. On a busy broker, that change may need a moment to take effect. Until then, the
// processor keeps exiting, and startAgain restarts it each time, as an orchestrator would.
func (t *tenant) startAgain() {
	t.Helper()
	t.processor.start()
	eventually(t.T, patience, "the processor starts", func() bool {
		if !t.processor.running() {
			t.processor.start()
		}
		return t.processor.readyz() == http.StatusOK
	})
}

// warning returns the first warning or error that contains all the words and was logged
// since the given time. It returns "" if there is none.
func (p *processor) warning(since time.Time, words ...string) string {
	p.w.Helper()
	b, err := os.ReadFile(p.Log)
	if err != nil {
		p.w.Fatal(err)
	}
	for line := range strings.Lines(string(b)) {
		var entry struct {
			Time  time.Time
			Level string
		}
		if json.Unmarshal([]byte(line), &entry) != nil || entry.Time.Before(since) || entry.Level != "WARN" && entry.Level != "ERROR" {
			continue
		}
		if !lacks(line, words) {
			return strings.TrimSpace(line)
		}
	}
	return ""
}

// lacks reports whether any of the words is missing from the line.
func lacks(line string, words []string) bool {
	for _, w := range words {
		if !strings.Contains(line, w) {
			return true
		}
	}
	return false
}

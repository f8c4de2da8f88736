//go:build unix

package main_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"distributed-counter/internal/testing/program"
	"distributed-counter/internal/testing/race"
	"distributed-counter/internal/testing/tool"
)

// blocksOf returns the fenced blocks of a language on a page of the reference, and the whole page.
func blocksOf(t *testing.T, name, language string) (blocks []string, page string) {
	t.Helper()
	text, err := os.ReadFile("../docs/reference/" + name)
	if err != nil {
		t.Fatal(err)
	}
	for _, block := range regexp.MustCompile("(?s)```"+language+"\n(.*?)```").FindAllStringSubmatch(string(text), -1) {
		blocks = append(blocks, block[1])
	}
	if len(blocks) == 0 {
		t.Fatalf("%s has no code in %s", name, language)
	}
	return blocks, string(text)
}

func needTools(t *testing.T, names ...string) {
	t.Helper()
	for _, name := range names {
		if _, err := exec.LookPath(name); err != nil {
			tool.Missing(t, name)
		}
	}
}

// TestBackendPage runs the commands, the Python and the SQL of the page, with its settings for tests. It changes only
// the ports.
func TestBackendPage(t *testing.T) {
	race.SkipSlow(t)
	t.Parallel()
	needTools(t, "python3", "sqlite3")
	setUp, page := blocksOf(t, "backend.md", "sh")
	python, _ := blocksOf(t, "backend.md", "python")
	sql, _ := blocksOf(t, "backend.md", "sql")
	story, err := os.ReadFile("testdata/backend_test.py")
	if err != nil {
		t.Fatal(err)
	}
	at := program.FreeAddrs(t, 3)
	sh := openShell(t, "COUNTER_API_ADDR="+at[0], "COUNTER_GATEWAY_ADDR="+at[1], "COUNTER_KAFKA_ADDR="+at[2],
		"LIKES_API=http://"+at[0], "LIKES_GATEWAY=http://"+at[1])
	for name, text := range map[string]string{
		"backend.py": strings.Join(python, "\n"), "story.py": string(story), "notify.sql": sql[0],
	} {
		if err := os.WriteFile(filepath.Join(sh.dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	sink := regexp.MustCompile(`(?m)^    (.*counter-sql .*)$`).FindStringSubmatch(page)[1]
	sh.enter("PATH=$PWD/dist:" + program.Shared(t, "./deploy/sql/counter-sql") + ":$PATH\n" + setUp[1] +
		strings.TrimSpace(setUp[0]) + " &\n" + sink + " &\n. ./likes.env && python3 story.py\n")
	for end := time.Now().Add(5 * time.Minute); ; time.Sleep(200 * time.Millisecond) {
		if _, status := sh.result(); status == "0" {
			return
		} else if status != "" || time.Now().After(end) {
			t.Fatalf("the story ended with status %q", status)
		}
	}
}

// The functions of tickets.md make the page's example, which TestTicketVector checks too.
func TestTicketsPage(t *testing.T) {
	race.SkipSlow(t)
	t.Parallel()
	needTools(t, "node")
	js, page := blocksOf(t, "tickets.md", "js")
	goCode, _ := blocksOf(t, "tickets.md", "go")
	example := regexp.MustCompile("the secret `(.+?)`, the video `(.+?)` and the expiry `(.+?)`:\n\n    (.+)").FindStringSubmatch(page)
	call := `ticket("` + example[1] + `", "` + example[2] + `", ` + example[3] + `)`
	dir := t.TempDir()
	for file, c := range map[string]struct{ code, command string }{
		"ticket.mjs": {js[0] + "console.log(" + call + ")", "node"},
		"ticket.go": {`package main; import ("crypto/hmac"; "crypto/sha256"; "encoding/base64"; "fmt")` + "\n" +
			goCode[0] + "func main() { fmt.Println(" + call + ") }", "go run"},
	} {
		if err := os.WriteFile(filepath.Join(dir, file), []byte(c.code), 0o600); err != nil {
			t.Fatal(err)
		}
		words := append(strings.Fields(c.command), filepath.Join(dir, file))
		if got, err := exec.Command(words[0], words[1:]...).CombinedOutput(); err != nil || strings.TrimSpace(string(got)) != example[4] {
			t.Errorf("%s: got %s, %v; want %s", file, got, err, example[4])
		}
	}
}

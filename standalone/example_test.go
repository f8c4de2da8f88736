package main_test

import (
	"encoding/json"
	"html"
	"io"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"distributed-counter/internal/http/auth"
	"distributed-counter/internal/testing/program"
	"distributed-counter/internal/testing/race"
)

// logLine has the members of the log that the tests of examples read.
type logLine struct {
	Msg, Data, Name string
	TryAll          string `json:"to_try_all"`
	Curl            string `json:"count_a_like"`
}

// startUntilReady starts standalone, and returns its log up to the line "ready".
func (f *fleet) startUntilReady(cmd *exec.Cmd) (log []logLine, p *program.Process) {
	f.Helper()
	cmd.Stdout = io.Discard
	p = f.start(cmd)
	p.Line(f.T, `"msg":"ready"`)
	for text := range strings.Lines(p.Output()) {
		var line logLine
		if json.Unmarshal([]byte(text), &line) != nil {
			line.Msg = text
		}
		if log = append(log, line); line.Msg == "ready" {
			break
		}
	}
	return log, p
}

// The commands in the line "ready" and at /docs succeed in a shell that has the settings.
func TestExamplesRunAsPrinted(t *testing.T) {
	race.SkipShort(t)
	if _, err := exec.LookPath("curl"); err != nil {
		t.Skip("the examples need curl")
	}
	key, entry, err := auth.NewServerKey("shop")
	if err != nil {
		t.Fatal(err)
	}
	const (
		secret = " COUNTER_TOKEN_SECRET=ssssssssssssssssssssssssssssssss"
		tokens = secret + " COUNTER_TOKEN_ISSUER=site COUNTER_TOKEN_AUDIENCE=likes"
	)
	keys := " COUNTER_API_KEYS=" + entry
	for name, c := range map[string]struct {
		settings, prepare string
		examples          int
	}{
		"trial":  {"", "", 25},
		"plain":  {"COUNTER_TRIAL=", "", 13},
		"single": {"COUNTER_ANONYMOUS=single COUNTER_VIDEO_IDS=post/[0-9]+ COUNTER_GATEWAY_HISTORY_MIB=0", "", 13},
		"keys":   {"COUNTER_ANONYMOUS=off COUNTER_LISTINGS=private COUNTER_VIDEO_IDS=[0-9]+" + keys, "KEY=" + key, 25},
		"tokens": {tokens, "TOKEN=$(" + program.Shared(t, "./counter") + "/counter token bob)", 16},
		"guests": {"COUNTER_GUESTS=on COUNTER_LISTINGS=private" + secret,
			`TOKEN=$(command curl -s -X POST $COUNTER_API_ADDR/guests | cut -d'"' -f4)`, 16},
		"tickets": {"COUNTER_ANONYMOUS=single COUNTER_VIEWERS=off COUNTER_TICKET_FOR=likes COUNTER_TICKET_SECRET=" +
			strings.Repeat("t", 32) + keys, "KEY=" + key, 21},
		"listed": {"COUNTER_ANONYMOUS=single COUNTER_LISTED_ONLY=on COUNTER_VIEWERS=off" + keys,
			"VIDEO=00000000-0000-4000-8000-000000000001 KEY=" + key, 21},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := newFleet(t)
			cmd := f.command("standalone", strings.Fields(c.settings)...)
			log, _ := f.startUntilReady(cmd)
			f.ask(f.gateway, "GET /videos/cat/likes", "", `"total"`)
			page := program.Await(t, "http://"+f.gateway+"/docs", "</html>")
			commands := []string{log[len(log)-1].Curl}
			for _, m := range regexp.MustCompile(`>(curl [^<]*)</pre>`).FindAllStringSubmatch(page, -1) {
				commands = append(commands, html.UnescapeString(m[1]))
			}
			if len(commands)-1 != c.examples {
				t.Errorf("/docs has %d examples, want %d", len(commands)-1, c.examples)
			}
			for _, command := range commands {
				// A stream never ends, so only its headers are requested.
				shell := exec.Command("sh", "-uc", c.prepare+`
					curl() {
						if [ "$1" = -N ]; then set -- -I "$@"; fi
						command curl -s --noproxy '*' --retry 9 -o /dev/null -w '%{http_code}' "$@"
					}
					`+command)
				shell.Env = cmd.Env
				if out, err := shell.CombinedOutput(); err != nil || string(out) != "200" && string(out) != "202" {
					t.Errorf("%s: %v, printed %s", command, err, out)
				}
			}
		})
	}
}

func TestAStartOnANewFolderSaysSo(t *testing.T) {
	race.SkipShort(t)
	dir, err := filepath.EvalSymlinks(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	for _, first := range []bool{true, false} {
		f := newFleet(t)
		cmd := f.command("standalone")
		cmd.Dir = dir
		log, p := f.startUntilReady(cmd)
		f.stop(p)
		says := slices.ContainsFunc(log, func(l logLine) bool {
			return strings.Contains(l.Msg, "empty") && l.Data == filepath.Join(dir, "data")
		})
		if says != first {
			t.Errorf("first start: %t, but the log is %v", first, log)
		}
	}
}

// Only a standalone that allows no more than a stranger may says how to get more, and its advice works.
func TestAPlainStartSaysHowToTry(t *testing.T) {
	race.SkipShort(t)
	advice := func(setting string) (f *fleet, how string) {
		f = newFleet(t)
		log, _ := f.startUntilReady(f.command("standalone", setting))
		for _, line := range log {
			how += line.TryAll
		}
		return f, how
	}
	f, how := advice("COUNTER_TRIAL=")
	f.ask(f.gateway, "GET /videos/trending", "", "need a key")
	f, again := advice(regexp.MustCompile(`COUNTER_\w+=\w+`).FindString(how))
	f.ask(f.gateway, "GET /videos/trending", "", `"videos"`)
	if !strings.Contains(how, "counter key") || again != "" {
		t.Errorf("a plain start says %q, and a trial %q", how, again)
	}
}

package main

import (
	"cmp"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var rewrite = flag.Bool("rewrite", false, "rewrite the verdicts of the backfill scripts")

// verdict is what a run of counter backfill has done and said.
type verdict struct {
	backfilled
	ending string   // stops, refused, or backfilled
	plan   string   // all that the command says before it writes
	doubts []string // the notes of the plan that doubt it
	advice []string // the error, or the result's warnings and what it leaves out
}

var namedOption = regexp.MustCompile(`--(count|time)-column \w+|--accept [\w:,]+|--[a-z-]+(=false)?|undo (it|th\w+)|import them|more than the totals`)

// named returns the options and remedies that some messages name, in their order.
func named(messages []string) (options []string) {
	for _, option := range namedOption.FindAllString(strings.Join(messages, "\n"), -1) {
		if strings.HasPrefix(option, "undo") {
			option = "undo"
		}
		if !slices.Contains(options, option) {
			options = append(options, option)
		}
	}
	return options
}

// try runs a backfill.
func (b *backfillSite) try(table string, options ...string) (v verdict) {
	b.Helper()
	path := filepath.Join(b.dir, "table.csv")
	b.Must(os.WriteFile(path, []byte(table), 0o600))
	status, out, said := b.executeApart(slices.Concat([]string{"backfill", "--yes", "--output=json", path}, options)...)
	plan, result, planned := strings.Cut(said, "This adds ")
	v.plan = plan
	switch {
	case !planned:
		return verdict{ending: "stops", advice: []string{said}}
	case status == exitUnknown:
		v.ending = "refused"
		v.advice = []string{result}
	default:
		v.ending = "backfilled"
		b.Must(json.Unmarshal([]byte(out), &v.backfilled))
		v.advice = regexp.MustCompile(`(?m)^(Warning|Left out: .*totals lack).*`).FindAllString(result, -1)
	}
	for line := range strings.Lines(plan) {
		if strings.HasPrefix(line, "Note") {
			v.doubts = append(v.doubts, line)
		}
	}
	return v
}

// undo undoes all backfills, as the manual says.
func (b *backfillSite) undo() {
	b.Helper()
	copies, _ := filepath.Glob(filepath.Join(b.dir, "set-aside", "*.before-backfill.history.gz"))
	if len(copies) > 0 {
		b.works("restore-history " + copies[0])
		b.restartGateway()
	}
}

// sum returns the likes that the history has of a video, before a date.
func (b *backfillSite) sum(video, before string) int64 {
	b.Helper()
	response, err := b.gateway.http.Get("http://gateway/videos/" + video + "/likes/sum?to=" + before)
	b.Must(err)
	defer response.Body.Close()
	var sum struct{ Likes *int64 }
	b.Must(json.NewDecoder(response.Body).Decode(&sum))
	if sum.Likes == nil {
		b.Fatalf("the sum of %s: %s", video, response.Status)
	}
	return *sum.Likes
}

// The file testdata/backfill.txt has cases, each of which begins with "==" and gets a site of its own. A step has
// commands, a line "----", its verdict, and an empty line. The flag -rewrite replaces the verdicts. The commands are:
//
//	import VIDEO,TOTAL …  add to the totals
//	undo                  undo all backfills
//	backfill [OPTION …]   backfill the rows that follow, or the last ones if none follows
//
// A verdict has the result, the options and remedies that the warnings of the plan and of the result name, and the
// likes that the history then has.
func TestBackfillScripts(t *testing.T) {
	const path = "testdata/backfill.txt"
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	cases := strings.Split(string(text), "== ")
	for i := 1; i < len(cases); i++ {
		name, script, _ := strings.Cut(cases[i], "\n")
		t.Run(name, func(t *testing.T) {
			inSmallBackfillSite(t, func(b *backfillSite) {
				got := b.play(script)
				if got != script && !*rewrite {
					b.Errorf("got:\n%s\nwant:\n%s", got, script)
				}
				cases[i] = name + "\n" + got
			})
		})
	}
	if *rewrite {
		if err := os.WriteFile(path, []byte(strings.Join(cases, "== ")), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

// play runs a script, and returns it with the present verdicts.
func (b *backfillSite) play(script string) string {
	var videos []string
	table := ""
	steps := strings.Split(script, "\n\n")
	for i, step := range steps {
		commands, _, isStep := strings.Cut(step, "----")
		if !isStep {
			continue
		}
		var options []string
		rows := ""
		for line := range strings.Lines(commands) {
			switch words := strings.Fields(line); words[0] {
			case "#":
			case "import":
				b.feeds("import --add", "video,total|"+strings.Join(words[1:], "|"), exitGood, "imported")
				for _, row := range words[1:] {
					videos = append(videos, strings.Split(row, ",")[0])
				}
			case "undo":
				b.undo()
			case "backfill":
				options = words[1:]
			default:
				rows += line
			}
		}
		if rows != "" {
			table = rows
		}
		steps[i] = commands + "----\n" + b.try(table, options...).String() + "\nhistory:"
		for _, video := range slices.Compact(slices.Sorted(slices.Values(videos))) {
			steps[i] += fmt.Sprintf(" %s,%d", video, b.sum(video, "2000-01-01"))
		}
	}
	return strings.TrimRight(strings.Join(steps, "\n\n"), "\n") + script[len(strings.TrimRight(script, "\n")):]
}

func (v verdict) String() string {
	text := v.ending
	if v.ending == "backfilled" {
		text = fmt.Sprintf("adds %d of %d", v.Added, v.Likes)
	}
	if v.doubts != nil {
		text += "\nplan: " + cmp.Or(strings.Join(named(v.doubts), ", "), "a note")
	}
	if v.advice != nil {
		text += "\nadvice: " + strings.Join(named(v.advice), ", ")
	}
	return text
}

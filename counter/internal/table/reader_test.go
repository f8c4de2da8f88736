package table_test

import (
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"

	"distributed-counter/counter/internal/table"
)

// The two shapes of wanted columns: text with a number, and only text with an optional column.
var (
	video  = table.Column{Flag: "--video", Names: [][]string{{"video", "videoid"}, {"slug"}}}
	totals = []table.Column{video, {Flag: "--total", Names: [][]string{{"total"}}, Fits: table.Cell.Numeric}}
	pairs  = []table.Column{{Flag: "--viewer", Names: [][]string{{"viewer"}}}, video,
		{Flag: "--time", Names: [][]string{{"time"}}, Optional: true}}
)

// each calls see with the line and the cells of each row. It reads stdin if the path is "-".
func each(t *testing.T, path string, stdin io.Reader, o table.Options, columns []table.Column, see func(int64, []table.Cell)) error {
	r, err := table.Open(t.Context(), path, stdin, o, columns...)
	if err != nil {
		return err
	}
	defer r.Close()
	for {
		cells, err := r.Next()
		if errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
		see(r.Line(), cells)
	}
}

// rows returns the rows of a text, each as its line and its cells.
func rows(t *testing.T, text io.Reader, o table.Options, columns []table.Column) (string, error) {
	var all []string
	err := each(t, "-", text, o, columns, func(line int64, cells []table.Cell) {
		var texts []string
		for _, c := range cells {
			texts = append(texts, string(c.Text))
		}
		all = append(all, fmt.Sprintf("%d%q", line, texts))
	})
	return strings.Join(all, " "), err
}

var (
	semicolons = table.Options{Separator: "semicolon"}
	escapes    = table.Options{Backslashes: "escape"}
)

// samples are also the seeds of FuzzReader.
var samples = []struct {
	name, text string
	options    table.Options
	columns    []table.Column
	want       string
}{
	{name: "no header, no last line end", text: "cat,1\ndog,2", columns: totals, want: `1["cat" "1"] 2["dog" "2"]`},
	{name: "the order is the caller's", text: "Total,x,Video ID\n1,,cat\n", columns: totals, want: `2["cat" "1"]`},
	{name: "an earlier name wins", text: "slug,video,total\na,cat,1\n", columns: totals, want: `2["cat" "1"]`},
	{name: "CR ends a line", text: "cat;1\rdog;2\r", columns: totals, want: `1["cat" "1"] 2["dog" "2"]`},
	{name: "lines within quotes count", text: "\"a\r\n\"\"b\"\"\",1\r\n\r\ndog,2\r\n", columns: totals, want: `1["a\r\n\"b\"" "1"] 4["dog" "2"]`},
	{name: "a title, a remark and a second header", text: "Likes\nvideo,total\ncat,1\n# more\nvideo,total\ndog,2\n", columns: totals,
		want: `3["cat" "1"] 6["dog" "2"]`},
	{name: "the file names its separator", text: "sep=|\na;1|2\n", columns: totals, want: `2["a;1" "2"]`},
	{name: "the caller names the separator", text: "a\t1;2\n", options: semicolons, columns: totals, want: `1["a\t1" "2"]`},
	{name: "escapes", text: "a\\,b\\t,1\n", options: escapes, columns: totals, want: `1["a,b\t" "1"]`},
	{name: "a quote is text between tabs", text: "\"a\t1\nb\"c\t2\n", columns: totals, want: `1["\"a" "1"] 2["b\"c" "2"]`},
	{name: "a drawn table", text: "|video|total|\n|---|---|\n|cat|1|\n", columns: totals, want: `3["cat" "1"]`},
	{name: "UTF-16", text: "\xff\xfe\xe9\x00,\x001\x00", columns: totals, want: `1["é" "1"]`},
	{name: "JSON Lines", text: "// likes\n{\"x\":[{\"total\":7}],\"total\":1,\"video\":\"\\u00e9\"}\n\n{\"video\":5,\"total\":\"2\"}", columns: totals,
		want: `2["é" "1"] 4["5" "2"]`},
	{name: "an optional column", text: "time,video,viewer\n2024-01-31,cat,ann\n", columns: pairs, want: `2["ann" "cat" "2024-01-31"]`},
	{name: "no optional column", text: "viewer,video,title\nann,cat,A cat\n", columns: pairs, want: `2["ann" "cat"]`},
	{name: "no optional member", text: `{"viewer":"ann","video":"cat"}`, columns: pairs, want: `1["ann" "cat"]`},
}

func TestRows(t *testing.T) {
	for _, tc := range samples {
		if got, err := rows(t, strings.NewReader(tc.text), tc.options, tc.columns); err != nil || got != tc.want {
			t.Errorf("%s: got %s, %v, want %s", tc.name, got, err, tc.want)
		}
	}
}

// A fault ends the reading at its line, and the rows before it are delivered.
func TestFaults(t *testing.T) {
	const csv, json = "video,total\ncat,1\n", "\n{\"video\":\"cat\",\"total\":1}\n"
	for text, cause := range map[string]string{
		csv + "dog,1,2\n":     "3 cells",
		csv + "dog\n":         "1 of 2 cells",
		csv + "\"dog,2\n":     "never closed",
		csv + "\"dog\"s,2\n":  "follows the closing quote",
		json + `{"video":"a"`: "not one whole JSON object",
		json + `{"total":2}`:  `"video" is missing`,
		json + `{"video":"a","video":"b","total":2}`: "twice",
		json + `{"video":true,"total":2}`:            "neither a string nor a number",
		csv + strings.Repeat("a", 1<<20) + ",2\n":    "longer than 1 MiB",
	} {
		got, err := rows(t, strings.NewReader(text), table.Options{}, totals)
		if got != `2["cat" "1"]` || err == nil || !strings.HasPrefix(err.Error(), "line 3:") || !strings.Contains(err.Error(), cause) {
			t.Errorf("%.80q: got %s, %v, want the first row, then line 3 and %q", text, got, err, cause)
		}
	}
}

// A choice that leads into a member gets the remedy of that member itself.
func TestNestedValuesGetARemedy(t *testing.T) {
	read := func(text, choice string) (string, error) {
		viewer := pairs[0]
		viewer.Choice = choice
		return rows(t, strings.NewReader(text), table.Options{}, []table.Column{viewer, video})
	}
	const nested = `{"actor":{"login":"ann"},"fans":["bob"],"video":"cat"}`
	for choice, hinted := range map[string]bool{
		"actor": true, "actor.login": true, ".actor.login": true, "$.actor.login": true, "/actor/login": true,
		"fans[0]": true, "actors": false, "user.login": false, "video.id": false,
	} {
		if _, err := read(nested, choice); err == nil || strings.Contains(err.Error(), "jq -c") != hinted {
			t.Errorf("%s: got %v, want an error; with a command of jq: %t", choice, err, hinted)
		}
	}
	for choice, text := range map[string]string{
		"actor":       `{"actor":"ann","video":"cat"}`, // after the remedy
		"actor.login": `{"actor":{"login":"bob"},"actor.login":"ann","video":"cat"}`,
	} {
		if got, err := read(text, choice); err != nil || got != `1["ann" "cat"]` {
			t.Errorf("%s in %s: got %s, %v, want ann and cat", choice, text, got, err)
		}
	}
}

// Nothing but a name tells a viewer from a video, so the reader asks.
func TestColumnsOfTextAreNotGuessed(t *testing.T) {
	const text = "cat,ann\n"
	if _, err := rows(t, strings.NewReader(text), table.Options{}, pairs); err == nil || !strings.Contains(err.Error(), "--viewer and --video") {
		t.Errorf("got %v, want an error with both flags", err)
	}
	chosen := []table.Column{pairs[0], pairs[1], pairs[2]}
	chosen[0].Choice, chosen[1].Choice = "2", "1"
	if got, err := rows(t, strings.NewReader(text), table.Options{}, chosen); err != nil || got != `1["ann" "cat"]` {
		t.Errorf("with both flags: got %s, %v", got, err)
	}
}

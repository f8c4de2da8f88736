package pairfile_test

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"distributed-counter/counter/internal/pairfile"
	"distributed-counter/counter/internal/totals"
	"distributed-counter/internal/format/backfill"
)

// A namesTable has likes whose ids and other cells are the names of columns. Each row also has a number or a time, as
// nearly all tables do: a row of nothing but the header's names is a header by definition. So is "likes" above numbers.
type namesTable struct {
	text   string
	choice map[string]string // by role, how an option names the column; empty if no option does
	rows   []map[string]string
}

func drawNamesTable(t *rapid.T, roles ...string) namesTable {
	name := rapid.SampledFrom([]string{
		"video", "Video", "video_id", "post_id", "slug", "id", "user", "User", "viewer", "likes", "count", "time", "date", "cat",
	})
	headers := map[string][]string{
		"video": {"video", "video_id", "votable_id"}, "viewer": {"user", "viewer", "voter_id"}, "likes": {"likes", "count"},
		"time": {"time", "created_at"}, "row": {"id"}, "a": {"votable_type", "a"}, "b": {"voter_type", "b"},
	}
	columns := slices.Concat(roles, rapid.SliceOfNDistinct(rapid.SampledFrom([]string{"a", "b"}), 0, 2, rapid.ID).Draw(t, "others"))
	columns = rapid.Permutation(columns).Draw(t, "columns")
	hasHeader, how := rapid.Bool().Draw(t, "header"), rapid.SampledFrom([]string{"", "number", "name"}).Draw(t, "options")
	table := namesTable{choice: map[string]string{}}
	var header, lines []string
	for i, role := range columns {
		header = append(header, rapid.SampledFrom(headers[role]).Draw(t, "name"))
		if how == "number" {
			table.choice[role] = strconv.Itoa(i + 1)
		} else if how == "name" && hasHeader {
			table.choice[role] = header[i]
		}
	}
	if hasHeader {
		lines = append(lines, strings.Join(header, ","))
	}
	kinds := [2]string{name.Draw(t, "a"), name.Draw(t, "b")}
	for i := range rapid.IntRange(1, 4).Draw(t, "rows") {
		row := map[string]string{"video": name.Draw(t, "video"), "viewer": name.Draw(t, "viewer"), "a": kinds[0], "b": kinds[1],
			"row": strconv.Itoa(i + 1), "likes": strconv.Itoa(20 + i), "time": fmt.Sprintf("2024-03-0%d 09:15", i+1)}
		var cells []string
		for _, role := range columns {
			cells = append(cells, row[role])
		}
		table.rows, lines = append(table.rows, row), append(lines, strings.Join(cells, ","))
	}
	table.text = strings.Join(lines, "\n")
	return table
}

// Each kind of file gives the right likes of each video, or is refused.
func TestAValueIsNeverTakenForAHeader(t *testing.T) {
	type each = func(func(video []byte, n int64) error) error
	readTotals := func(tab namesTable, column string) (each, func(), error) {
		o := totals.Options{VideoColumn: tab.choice["video"], TotalColumn: column, Duplicates: "sum"}
		f, err := totals.Read(t.Context(), "-", strings.NewReader(tab.text), o)
		return f.Each, f.Close, err
	}
	for kind, tc := range map[string]struct {
		roles []string
		read  func(namesTable) (each, func(), error)
	}{
		"totals": {[]string{"video", "likes"}, func(tab namesTable) (each, func(), error) { return readTotals(tab, tab.choice["likes"]) }},
		"log":    {[]string{"video", "time"}, func(tab namesTable) (each, func(), error) { return readTotals(tab, "none") }},
		"pairs": {[]string{"row", "viewer", "video"}, func(tab namesTable) (each, func(), error) {
			o := options{ViewerColumn: tab.choice["viewer"], VideoColumn: tab.choice["video"]}
			f, err := pairfile.Read(t.Context(), "-", strings.NewReader(tab.text), o)
			return f.EachTotal, f.Close, err
		}},
		"backfill": {[]string{"video", "time"}, func(tab namesTable) (each, func(), error) {
			o := options{VideoColumn: tab.choice["video"], TimeColumn: tab.choice["time"]}
			f, err := pairfile.ReadDated(t.Context(), "-", strings.NewReader(tab.text), pairfile.DatedOptions{Options: o})
			return func(see func([]byte, int64) error) error {
				return f.Each(func(r backfill.Row) error { return see([]byte(r.Video), r.Count) })
			}, f.Close, err
		}},
	} {
		t.Run(kind, func(t *testing.T) {
			accepted := 0
			rapid.Check(t, func(rt *rapid.T) {
				tab := drawNamesTable(rt, tc.roles...)
				want, got, pairs := map[string]int64{}, map[string]int64{}, map[[2]string]bool{}
				for i, row := range tab.rows {
					switch pair := [2]string{row["viewer"], row["video"]}; {
					case kind == "totals":
						want[row["video"]] += int64(20 + i)
					case kind != "pairs" || !pairs[pair]:
						pairs[pair] = true
						want[row["video"]]++
					}
				}
				each, release, err := tc.read(tab)
				if err != nil {
					return
				}
				defer release()
				accepted++
				if err := each(func(video []byte, n int64) error { got[string(video)] += n; return nil }); err != nil || !maps.Equal(got, want) {
					rt.Fatalf("%s\nwith %v gives %v, %v, want %v", tab.text, tab.choice, got, err, want)
				}
			})
			if accepted == 0 {
				t.Error("every table was refused")
			}
		})
	}
}

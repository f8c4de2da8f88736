package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"distributed-counter/counter/internal/cluster"
	"distributed-counter/counter/internal/pairfile"
	"distributed-counter/counter/internal/table"
	"distributed-counter/counter/internal/unlike"
	"distributed-counter/counter/internal/viewers"
	"distributed-counter/internal/terminal"
)

type unlikeFlags struct {
	changeFlags
	unlike.Filter
	read       pairfile.Options
	clock      table.Clock
	path, save string
}

func unlikeCommand(c *console) *cobra.Command {
	var flags unlikeFlags
	cmd := &cobra.Command{
		Use:   "unlike {--video ID | --file PAIRS | --guests --from TIME --to TIME}",
		Short: "Take back viewers' likes, such as a bot's or those of a wrong import",
		Long: `Takes back the likes of viewers that meet all the given conditions, while counting
goes on. It first saves those likes to a file, from which "counter import --pairs"
brings them back. To correct anonymous likes, use "counter import --set".

A like that was clicked counts as an unlike in the history, at the present time. One that
was imported changes no history. Where nothing shows how a like came, the plan says what
it assumes, and --assume says otherwise. It assumes an import if the like has no time, if
Kafka still has that import, or if --file lists a signed-in viewer's like with its time.
The saved file has the answer in its column in_history. A repeated command adds to it.

A date alone means the start of that day. Likes without a time count as older than any
click, so --to 2000-01-01T00:00Z chooses only those.

--file reads what "counter import --pairs" reads, with the same flags. A row with a time
chooses only a like of that time.

If the command is interrupted, run it again. It shows the likes per minute and asks for
a confirmation first, unless --yes is given.

With --output json, it prints the planned "pairs", those of them that stay because they
are "newer", the "unmatched" rows of --file, the file in which the pairs are "saved", and
a "result" of unliked, unchanged or planned.

docs/reference/maintenance.md has the recipes.`,
		Example: "  counter unlike --video cat --dry-run\n" +
			"  counter unlike --guests --from 2026-03-01T14:05Z --to 2026-03-01T14:08Z\n" +
			"  counter unlike --file wrong.csv",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return c.withFleet("unlike", func(f *cluster.Cluster) error {
				if err := cmp.Or(flags.check(cmd.Flags()), flags.readPeriod(cmd.Flags())); err != nil {
					return err
				}
				return c.unlike(cmd.Context(), f, flags)
			})
		},
	}
	f, read := cmd.Flags(), &flags.read
	f.SortFlags = false
	f.Var(once{&flags.Video}, "video", "only likes of this video")
	f.Var(once{new(string)}, "from", "only likes at this time or later, such as 2026-03-01T14:05+01:00")
	f.Var(once{new(string)}, "to", "only likes before this time")
	f.StringVar(&read.TimeZone, "time-zone", "", "the zone of the plan and of times without one, such as Europe/Berlin")
	f.BoolVar(&flags.Guests, "guests", false, "only likes of guests")
	f.Var(once{&flags.path}, "file", "only the likes in this file")
	f.Var(once{&flags.save}, "save", "the CSV file to add the removed likes to (default unliked-….csv)")
	f.TextVar(&flags.Assume, "assume", flags.Assume, "the `origin` of likes where nothing shows it: clicked or imported")
	f.BoolVar(&flags.yes, "yes", false, "do not ask for a confirmation")
	f.BoolVar(&flags.dryRun, "dry-run", false, "show the plan, but change nothing")
	f.StringVar(&read.ViewerColumn, "viewer-column", "", "the file's column of viewers: its name, or its number from 1")
	f.StringVar(&read.VideoColumn, "video-column", "", "the same, for videos")
	f.StringVar(&read.TimeColumn, "time-column", "", "the same, for times; or none")
	f.StringVar(&read.DateOrder, "date-order", "", "dmy if 01/02/2024 is in February, mdy if it is in January")
	read.Flags(f)
	return cmd
}

// once is a flag that refuses a second value, and an empty one, such as an unset variable's: without its condition,
// the command would remove more.
type once struct{ value *string }

func (o once) String() string { return *o.value }
func (once) Type() string     { return "string" }

func (o once) Set(v string) error {
	if v == "" || *o.value != "" {
		return errors.New("give the flag once, and with a value")
	}
	*o.value = v
	return nil
}

func (u *unlikeFlags) check(f *pflag.FlagSet) error {
	ofFile := []string{
		"viewer-column", "video-column", "time-column", "exact-ids", "separator", "backslashes", "accept",
	}
	if i := slices.IndexFunc(ofFile, f.Changed); i >= 0 && u.path == "" {
		return fmt.Errorf("--%s needs --file", ofFile[i])
	}
	read, _ := os.Stat(u.path)
	saved, _ := os.Stat(u.save)
	switch {
	case u.Video == "" && u.path == "" && (!u.Guests || !f.Changed("from") || !f.Changed("to")):
		return errors.New("choose the likes with --video, with --file, or with all of --guests, --from and --to")
	case u.save != "" && !strings.HasSuffix(u.save, ".csv"), os.SameFile(read, saved):
		return errors.New("--save needs a file of its own, whose name ends in .csv")
	case u.Video != "":
		return cmp.Or(checkVideo(u.Video), u.checkInput(u.path))
	}
	return u.checkInput(u.path)
}

func (u *unlikeFlags) readPeriod(f *pflag.FlagSet) (err error) {
	if u.clock, err = u.read.Clock(); err != nil {
		return err
	}
	if u.From, err = u.instant(f.Lookup("from")); err != nil {
		return err
	}
	if u.To, err = u.instant(f.Lookup("to")); u.To != 0 && u.To <= u.From {
		return errors.New("--to must be later than --from; a date alone means the start of that day")
	}
	return err
}

// instant returns the time of a flag in Unix milliseconds, or 0 if the flag is not given. It guesses no zone, since a
// server's is seldom its owner's.
func (u *unlikeFlags) instant(f *pflag.Flag) (int64, error) {
	ms, local, err := table.Cell{Text: []byte(f.Value.String())}.Time(u.clock)
	switch {
	case err != nil:
	case ms == 0 && f.Changed:
		err = errors.New("is no time after 1970")
	case local && u.read.TimeZone == "":
		err = errors.New("names no zone: add --time-zone, with a name such as Europe/Berlin or UTC")
	case local && occursTwice(time.UnixMilli(ms).In(u.clock.Zone)):
		err = errors.New("occurs twice, since the clocks are set back: end it with its offset, such as +01:00")
	default:
		return ms, nil
	}
	return 0, fmt.Errorf("--%s %q %w", f.Name, f.Value, err)
}

// occursTwice reports whether the clocks of a time's zone show the same at another instant.
func occursTwice(t time.Time) bool {
	return slices.ContainsFunc([]int{-60, -30, 30, 60}, func(minutes int) bool {
		return t.Add(time.Duration(minutes)*time.Minute).Format(time.DateTime) == t.Format(time.DateTime)
	})
}

// unliked is the result of "counter unlike".
type unliked struct {
	Pairs     int64  `json:"pairs"`
	Newer     int64  `json:"newer"`     // those of the pairs that stay, because their viewers have given them anew
	Unmatched int64  `json:"unmatched"` // the pairs of the file that the fleet does not have
	Saved     string `json:"saved"`
	Result    string `json:"result"` // unliked, unchanged or planned
}

func (c *console) unlike(ctx context.Context, f *cluster.Cluster, flags unlikeFlags) error {
	t, err := viewers.Need(ctx, f)
	if err != nil {
		return err
	}
	if flags.path != "" {
		flags.read.Progress = func(rows int64) { f.Progress("checked", rows, 0, "rows") }
		if flags.File, err = pairfile.Read(ctx, flags.path, c.in, flags.read); err != nil {
			return err
		}
		defer flags.File.Close()
		c.say(strings.Join(flags.File.Notes, "\n"))
	}
	plan, err := unlike.Choose(ctx, t, flags.Filter)
	if err != nil {
		return err
	}
	defer plan.Close()
	if n := plan.OtherTime; n > 0 {
		c.say(terminal.Count(n, "like[s] stay[s|], because the file lists [it|them] with another time. "+
			"--time-column none takes [it|them] back too."))
	}
	if u := plan.Unmatched; u.Rows > 0 {
		c.say(fmt.Sprintf("%s no like. The first is on line %d, with the viewer %s and the video %s.",
			terminal.Count(u.Rows, "row[s] [matches|match]"), u.Line,
			terminal.Quote(u.First.Viewer), terminal.Quote(u.First.Video)))
	}
	result := unliked{
		Pairs: plan.Pairs, Unmatched: plan.Unmatched.Rows,
		Saved: cmp.Or(flags.save, flags.FileName()), Result: "unchanged",
	}
	if plan.Pairs == 0 {
		return c.printUnliked(f, result, "there are no "+flags.chosen(0)+", so nothing was changed")
	}
	if err := c.approve(ctx, flags.describe(plan, result.Saved), flags.changeFlags); errors.Is(err, errDryRun) {
		result.Result = "planned"
		return c.printLine(result, err.Error())
	} else if err != nil {
		return err
	}
	if result.Newer, err = plan.Run(ctx, t, result.Saved); err != nil {
		return err
	}
	c.done("likes taken back", "pairs", plan.Pairs, "saved", result.Saved)
	line := "took back " + terminal.Count(plan.Pairs-result.Newer, "like[s]")
	if result.Result = "unliked"; result.Newer > 0 {
		line += "; " + terminal.Count(result.Newer,
			"like[s] stay[s|], because [it was|they were] given anew after the plan")
	}
	return c.printUnliked(f, result, line)
}

// printUnliked adds the undo to a line if pairs are saved, be it by a run that was killed.
func (c *console) printUnliked(f *cluster.Cluster, result unliked, line string) error {
	return c.print(result, func(s terminal.Screen) []string {
		lines := s.Wrap(line, 0)
		if _, err := os.Stat(result.Saved); err != nil {
			return lines
		}
		path, _ := filepath.Abs(result.Saved)
		undo := f.Place.Command("import --pairs", cmp.Or(path, result.Saved))
		return append(lines, "to bring the saved likes back: "+undo)
	})
}

func (u *unlikeFlags) describe(p *unlike.Plan, save string) string {
	lines := []string{fmt.Sprintf("%sThis takes back %s %s.",
		perMinute(p.Minutes, u.clock.Zone), thousands(p.Pairs), u.chosen(p.Pairs))}
	if p.Guests > 0 && !u.Guests {
		lines = append(lines, terminal.Count(p.Guests, "of them [is|are] by [a guest|guests]."))
	}
	if p.Windowed == 0 {
		lines = append(lines, "No history changes.")
	} else {
		lines = append(lines, "The history gets "+terminal.Count(p.Windowed, "unlike[s]")+" at the present time.")
	}
	if p.Windowed < p.Pairs {
		lines = append(lines, "If a backfill has put the imported likes into the charts and rankings, they stay there. "+
			"To remove them, undo that backfill, and backfill a file without them: see docs/reference/import.md#undo-a-backfill.")
	}
	if n := p.Assumed[unlike.Clicked]; n > 0 {
		lines = append(lines, "This assumes that "+terminal.Count(n, "like[s] [was|were] clicked. "+
			"If [it was|they were] imported, add --assume imported, or the history loses likes that it never had."))
	}
	if n := p.Assumed[unlike.Imported]; n > 0 {
		lines = append(lines, "This assumes that "+terminal.Count(n, "like[s] [was|were] imported. "+
			"If [it was|they were] clicked, add --assume clicked, or the rankings of periods keep [it|them]."))
	}
	return strings.Join(append(lines, "The likes are first saved to "+save+"."), "\n")
}

// chosen describes n likes that the flags choose.
func (u *unlikeFlags) chosen(n int64) string {
	at := func(ms int64) string { return time.UnixMilli(ms).In(u.clock.Zone).Format(time.RFC3339Nano) }
	text := terminal.Agree(n, "like[s] by [a viewer|viewers]")
	if u.Guests {
		text = terminal.Agree(n, "like[s] by [a guest|guests]")
	}
	if u.Video != "" {
		text += " of " + terminal.Quote(u.Video)
	} else if u.File == nil {
		text += " of any video"
	}
	if u.From != 0 {
		text += " from " + at(u.From)
	}
	if u.To != 0 {
		text += " until before " + at(u.To)
	}
	if u.File != nil {
		text += " that the file lists"
	}
	return text
}

// perMinute draws a bar for each of the busiest minutes, in the order of time. Each label is valid for --from and --to.
func perMinute(likes map[int64]int64, zone *time.Location) string {
	const shown, width = 20, 40
	minutes := slices.SortedFunc(maps.Keys(likes), func(a, b int64) int {
		return cmp.Or(cmp.Compare(likes[b], likes[a]), cmp.Compare(b, a))
	})
	most, n := likes[minutes[0]], min(len(minutes), shown)
	var text strings.Builder
	for _, minute := range slices.Sorted(slices.Values(minutes[:n])) {
		label := time.Unix(minute, 0).In(zone).Format("2006-01-02T15:04Z07:00")
		if minute == 0 {
			label = "without a time"
		}
		bar := strings.Repeat("#", int(max(1, width*likes[minute]/most)))
		fmt.Fprintf(&text, "  %-22s %9s  %s\n", label, thousands(likes[minute]), bar)
	}
	if rest := minutes[n:]; len(rest) > 0 {
		fmt.Fprintf(&text, "  and %s, with at most %s each\n",
			terminal.Count(int64(len(rest)), "more minute[s]"), thousands(likes[rest[0]]))
	}
	return text.String()
}

package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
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
		Use:   "unlike {--video ID | --file PAIRS}",
		Short: "Take back viewers' likes, such as a bot's or those of a wrong import",
		Long: `Takes back the likes of viewers that meet all the given conditions, while counting
goes on. It first saves their pairs to a file, from which "counter import --pairs"
brings them back. Anonymous likes have no pairs: "counter import --set" corrects those.

--file reads what "counter import --pairs" reads, with the same flags. A row with a time
chooses only a like of that time, so a like that the viewer has clicked stays.

If the command is interrupted, run it again. It shows the likes per minute and asks for
a confirmation first, unless --yes is given.`,
		Example: "  counter unlike --video cat --dry-run\n" +
			"  counter unlike --video cat --guests --from 2026-03-01T14:05Z --to 2026-03-01T14:08Z\n" +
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
	f.Var(once{&flags.path}, "file", "only the pairs in this file")
	f.Var(once{&flags.save}, "save", "the CSV file to add the removed pairs to (default unliked-….csv)")
	f.BoolVar(&flags.yes, "yes", false, "do not ask for a confirmation")
	f.BoolVar(&flags.dryRun, "dry-run", false, "show the plan, but change nothing")
	f.StringVar(&read.ViewerColumn, "viewer-column", "", "the file's column of viewers: its name, or its number from 1")
	f.StringVar(&read.VideoColumn, "video-column", "", "the same, for videos")
	f.StringVar(&read.TimeColumn, "time-column", "", "the same, for times; or none")
	f.StringVar(&read.DateOrder, "date-order", "", "dmy if 01/02/2024 is in February, mdy if it is in January")
	f.BoolVar(&read.ExactIDs, "exact-ids", false, "take the file's ids as they stand")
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
	ofFile := []string{"viewer-column", "video-column", "time-column", "exact-ids", "separator", "backslashes"}
	if i := slices.IndexFunc(ofFile, f.Changed); i >= 0 && u.path == "" {
		return fmt.Errorf("--%s needs --file", ofFile[i])
	}
	read, _ := os.Stat(u.path)
	saved, _ := os.Stat(u.save)
	switch {
	case u.Video == "" && u.path == "":
		return errors.New("choose the likes with --video or --file")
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
	Pairs  int64  `json:"pairs"`
	Saved  string `json:"saved"`
	Result string `json:"result"` // unliked, unchanged or planned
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
	if plan.OtherTime > 0 {
		c.say("Likes that stay, because the file lists them with another time: " + thousands(plan.OtherTime) +
			". --time-column none takes them back too.")
	}
	save := cmp.Or(flags.save, flags.FileName())
	if plan.Pairs == 0 {
		return c.printLine(unliked{0, save, "unchanged"}, "there are no "+flags.chosen()+", so nothing was changed")
	}
	text := fmt.Sprintf("%sThis takes back %s %s.\nGuests gave %s of them. The pairs are first saved to %s.",
		perMinute(plan.Minutes, flags.clock.Zone), thousands(plan.Pairs), flags.chosen(), thousands(plan.Guests), save)
	if err := c.approve(ctx, text, flags.changeFlags); errors.Is(err, errDryRun) {
		return c.printLine(unliked{plan.Pairs, save, "planned"}, err.Error())
	} else if err != nil {
		return err
	}
	if err := plan.Run(ctx, t, save); err != nil {
		return err
	}
	c.done("likes taken back", "pairs", plan.Pairs, "saved", save)
	return c.print(unliked{plan.Pairs, save, "unliked"}, func(terminal.Screen) []string {
		return []string{"took back " + thousands(plan.Pairs) + " likes", "to undo it: counter import --pairs " + save}
	})
}

// chosen describes the likes that the flags choose.
func (u *unlikeFlags) chosen() string {
	at := func(ms int64) string { return time.UnixMilli(ms).In(u.clock.Zone).Format(time.RFC3339Nano) }
	text := "viewers' likes"
	if u.Guests {
		text = "guests' likes"
	}
	if u.Video != "" {
		text += " of " + terminal.Quote(u.Video)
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
		fmt.Fprintf(&text, "  and %s more minutes, with at most %s each\n",
			thousands(int64(len(rest))), thousands(likes[rest[0]]))
	}
	return text.String()
}

package main

import (
	"context"
	"errors"
	"fmt"
	"runtime/debug"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"distributed-counter/counter/internal/audit"
	"distributed-counter/counter/internal/cluster"
	"distributed-counter/internal/terminal"
	"distributed-counter/likes"
)

func auditCommand(c *console) *cobra.Command {
	var since, until string
	var viewers bool
	cfg := audit.Config{}
	cmd := &cobra.Command{
		Use:   "audit",
		Short: "Prove that every like is counted once",
		Long: `Recounts the likes that Kafka still holds, and compares them with the final
counts, per video and window. Each acknowledged like must be either in a final count
or still open, that is, not published yet. A like that was sent again with its
idempotency key must count once. Each record that is not a like must have a dead
letter, and totals must be the sums of the counts. If the likes get their timestamps
from producers and not from Kafka, the audit compares only per video, not per window.

The audit may run while likes come in. It first reads the processors' progress, and
then checks the final counts that must have been published up to that point. It
changes nothing, and reads as fast as the brokers allow. It needs memory for each
video, and for each idempotency key within COUNTER_DEDUPE_WINDOW. If --videos has too
little room for them, it checks only some of the videos, and says so. If processors
have no disk, it also holds up to twice their COUNTER_DEDUPE_MIB. In a new fleet, it
waits up to 30 seconds for each task's first commit.

Write times as 2026-12-17T03:00:00Z, 03:00 (today) or 2h (ago). They are rounded to
the boundaries of the longest windows. Records that Kafka's retention has deleted
are not audited. The first line of the result shows the period that was audited.

With --viewers, the audit checks instead that the total of each video equals the number
of viewers who like it, plus its other likes. Until the viewers' shares are recorded,
a video whose total differs is listed as undecided. This audit waits for no window, and
is exact while likes come in. It sorts in TMPDIR, which needs room for one uncompressed
partition of viewer_likes, and for a few numbers per video.

The exit status is 1 if anything is not exact, such as a lost like or a wrong total.
With --output json, the member "findings" lists each difference with its video and
window. docs/reference/maintenance.md#audit explains the verdicts and the rare cases.`,
		Example: "  counter audit --since 2h\n  counter audit --viewers\n  counter audit --output json | jq .findings",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) (err error) {
			now := time.Now()
			if cfg.Since, err = parseTime(since, now); err != nil {
				return fmt.Errorf("--since: %w", err)
			}
			if cfg.Until, err = parseTime(until, now); err != nil {
				return fmt.Errorf("--until: %w", err)
			}
			if cfg.Videos < 1 {
				return fmt.Errorf("--videos is %d: expected at least 1", cfg.Videos)
			}
			if viewers && since+until != "" {
				return errors.New("--viewers compares whole totals: leave out --since and --until")
			}
			f, err := c.fleet()
			if err != nil {
				return err
			}
			defer f.Close()
			c.auditable(f, &cfg)
			if viewers {
				return c.auditViewers(cmd.Context(), f, cfg)
			}
			defer debug.SetGCPercent(debug.SetGCPercent(15)) // by default, garbage would double the memory
			return c.audit(cmd.Context(), f, cfg)
		},
	}
	cmd.Flags().StringVar(&since, "since", "", "audit the likes from this time on")
	cmd.Flags().StringVar(&until, "until", "", "audit the likes before this time")
	cmd.Flags().BoolVar(&viewers, "viewers", false, "check that each total equals the viewers who like the video")
	cmd.Flags().IntVar(&cfg.Videos, "videos", audit.DefaultVideos, "how many videos to hold in memory, at 400 bytes each. Up to twice that number of idempotency keys are also held. If there are more videos or keys, only some of the videos are audited")
	return cmd
}

// auditable fills in those fields of cfg whose values come from the fleet and the settings.
func (c *console) auditable(f *cluster.Cluster, cfg *audit.Config) {
	cfg.Brokers, cfg.Kafka, cfg.Keys = f.Brokers, f.Kafka, c.settings.DedupeWindow
	cfg.Topics, cfg.Trims = cluster.AuditTopics(c.settings), cluster.AuditTrims(c.settings)
}

// parseTime parses a time as people write it. An empty text is the zero time.
func parseTime(text string, now time.Time) (time.Time, error) {
	if text == "" {
		return time.Time{}, nil
	}
	if ago, err := time.ParseDuration(text); err == nil && ago >= 0 {
		return now.Add(-ago), nil
	}
	for _, layout := range []string{
		time.RFC3339, "2006-01-02T15:04:05", "2006-01-02T15:04", time.DateTime, "2006-01-02 15:04", time.DateOnly,
	} {
		if t, err := time.ParseInLocation(layout, text, now.Location()); err == nil {
			return t, nil
		}
	}
	for _, layout := range []string{"15:04", "15:04:05"} {
		if t, err := time.Parse(layout, text); err == nil {
			return time.Date(now.Year(), now.Month(), now.Day(), t.Hour(), t.Minute(), t.Second(), 0,
				now.Location()), nil
		}
	}
	return time.Time{}, fmt.Errorf("%q is not a time: expected, for example, 2026-12-17T03:00:00Z, 03:00 or 2h", text)
}

func (c *console) audit(ctx context.Context, f *cluster.Cluster, cfg audit.Config) error {
	if !cfg.Until.IsZero() { // see audit.Topics.Pairs
		if err := findViewers(ctx, f, &cfg); err != nil {
			return fmt.Errorf("audit: %w", err)
		}
	}
	show, end := c.progress()
	cfg.Progress = show
	report, err := audit.Run(ctx, cfg)
	end() // removes the progress bar before the result is printed
	if err != nil {
		return fmt.Errorf("audit: %w", err)
	}
	lines := func(s terminal.Screen) []string { return auditLines(report, c.settings.Topics, s) }
	if err := c.print(report, lines); err != nil {
		return err
	}
	if report.Findings > 0 {
		return errFinding
	}
	return nil
}

func auditLines(r *audit.Report, topics likes.Topics, s terminal.Screen) []string {
	verdict := s.Paint(terminal.Green, "EXACT")
	if r.Findings > 0 {
		verdict = s.Paint(terminal.Red, "NOT EXACT")
	}
	from, to := "the first like", "now"
	if !r.From.IsZero() {
		from = r.From.Local().Format(time.DateTime)
	}
	if !r.To.IsZero() {
		to = r.To.Local().Format(time.DateTime)
	}
	videos, took := terminal.Count(int64(r.Videos), "video[s]"), r.Took.Round(time.Millisecond)
	span := s.Wrap(fmt.Sprintf("from %s to %s, %s, in %v", from, to, videos, took), len("NOT EXACT  "))
	lines := append([]string{verdict + "  " + span[0]}, span[1:]...)
	if r.Share > 1 {
		lines = append(lines, s.Wrap(fmt.Sprintf("Only one video in %d was audited, since there are more videos or idempotency keys than --videos allows. The sums include all videos.", r.Share), 0)...)
	}
	if r.ByVideo {
		lines = append(lines, s.Wrap("Producers set the times of likes, so likes were compared per video, not per window.", 0)...)
	}
	grid := terminal.Grid{Columns: []terminal.Column{{Right: true}, {}}}
	for i, row := range []struct {
		n    int64
		text string
	}{
		{r.Likes, "like[s] acknowledged"},
		{r.Counted, "  in final counts" + lateNote(r)},
		{r.Open, "  open: [its window is|their windows are] not over, or not published yet"},
		{r.Unlikes, "like[s] taken back"},
		{r.Waiting, "record[s] that no processor has read yet"},
		{r.Repeated, "record[s] that [was|were] sent again with [its|their] idempotency key"},
		{r.Unchecked, "record[s] with unchecked idempotency keys, in videos that were not audited: " +
			"even a repeat counts as a like here"},
		{r.Dead, "record[s] that [is not a like|are not likes]"},
		{r.PassedOver, "record[s] in record batches that cannot be read: see the dead-letter topic " + topics.Dead},
		{int64(r.Erased), "video[s] that an operator has erased: [it was|they were] not compared"},
		{r.Foreign, "record[s] in the topics of final counts that [is not a final count|are not final counts]: see " +
			strings.Join(topics.Aggregations[:], ", ")},
	} {
		if row.n > 0 || i == 0 {
			grid.Add(thousands(row.n), terminal.Agree(row.n, row.text))
		}
	}
	lines = append(append(lines, ""), grid.Lines(s)[1:]...)
	return append(lines, findingLines(r.Findings, r.List, s)...)
}

func findingLines(n int, list []audit.Finding, s terminal.Screen) []string {
	if n == 0 {
		return nil
	}
	return append([]string{"", s.Paint(terminal.Red, terminal.Count(int64(n), "finding[s]"))}, listLines(list, s)...)
}

func listLines(list []audit.Finding, s terminal.Screen) (lines []string) {
	const shown = 20
	for _, f := range list[:min(len(list), shown)] {
		f.Video, f.Viewer = terminal.Visible(f.Video), terminal.Visible(f.Viewer)
		lines = append(lines, s.Wrap(f.String(), 2)...)
	}
	if len(list) > shown {
		lines = append(lines, "… --output json lists the first thousand")
	}
	return lines
}

func lateNote(r *audit.Report) string {
	if r.Late == 0 {
		return ""
	}
	return fmt.Sprintf(", %s of them late: in a later window than their own", thousands(r.Late))
}

func thousands(n int64) string { return terminal.Thousands(n) }

package main

import (
	"context"
	"fmt"
	"slices"
	"time"

	"distributed-counter/counter/internal/audit"
	"distributed-counter/counter/internal/books"
	"distributed-counter/counter/internal/cluster"
	"distributed-counter/counter/internal/parcels"
	"distributed-counter/counter/internal/viewers"
	"distributed-counter/internal/terminal"
)

// findViewers names the topics of viewers in cfg, if there are any.
func findViewers(ctx context.Context, f *cluster.Cluster, cfg *audit.Config) error {
	t, err := viewers.Find(ctx, f)
	if t != nil {
		cfg.Topics.Intents, cfg.Topics.Pairs = t.Config.Intents, t.Config.Pairs
	}
	return err
}

func (c *console) auditViewers(ctx context.Context, f *cluster.Cluster, cfg audit.Config) error {
	if err := findViewers(ctx, f, &cfg); err != nil {
		return fmt.Errorf("audit: %w", err)
	}
	if cfg.Topics.Pairs == "" {
		return fmt.Errorf("there are no topics of viewers: processors create %s and %s if COUNTER_VIEWERS is on",
			c.settings.Viewers.Intents, c.settings.Viewers.Pairs)
	}
	show, end := c.progress()
	cfg.Progress = show
	report, err := audit.Viewers(ctx, cfg)
	end()
	if err == nil {
		err = findRestore(ctx, f, report, cfg.Topics.Pairs)
	}
	if err != nil {
		return fmt.Errorf("audit: %w", err)
	}
	lines := func(s terminal.Screen) []string { return viewersAuditLines(report, cfg.Topics.Pairs, s) }
	if err := c.print(report, lines); err != nil {
		return err
	}
	if report.Findings > 0 {
		return errFinding
	}
	return nil
}

func findRestore(ctx context.Context, f *cluster.Cluster, r *audit.ViewersReport, topic string) error {
	last, err := parcels.ReadJournal(ctx, f)
	last.AddFinding(r, topic)
	return err
}

func viewersAuditLines(r *audit.ViewersReport, pairsTopic string, s terminal.Screen) []string {
	verdict := s.Paint(terminal.Green, "EXACT")
	switch {
	case r.Findings > 0:
		verdict = s.Paint(terminal.Red, "NOT EXACT")
	case r.Undecided+r.Changing > 0:
		verdict = s.Paint(terminal.Yellow, "NO FAULT FOUND, BUT NO PROOF")
	}
	grid := terminal.Grid{Columns: []terminal.Column{{Right: true}, {}}}
	grid.Add(thousands(r.Pairs), terminal.Agree(r.Pairs, "like[s], of ")+terminal.Count(r.Viewers, "viewer[s]"))
	grid.Add(thousands(r.Equal), terminal.Agree(r.Equal, "video[s] whose viewers' share equals the viewers who like [it|them]"))
	for _, row := range []struct {
		n    int64
		text string
	}{
		{r.Anonymous, "other like[s]: anonymous ones, and imported totals"},
		{r.Undecided, "video[s] that [is|are] undecided"},
		{r.Changing, "video[s] that [is|are] being erased: [it was|they were] not compared"},
		{r.Foreign, "record[s] of viewers' likes that cannot be read: see " + pairsTopic},
	} {
		if row.n != 0 {
			grid.Add(thousands(row.n), terminal.Agree(row.n, row.text))
		}
	}
	videos, balance := terminal.Count(r.Videos, "video[s]"), audit.BalanceOf(r)
	lines := []string{fmt.Sprintf("%s  %s, in %v", verdict, videos, r.Took.Round(time.Millisecond)), ""}
	lines = append(lines, grid.Lines(s)[1:]...)
	if r.Undecided > 0 && !balance.Lost() {
		lines = append(append(lines, ""), s.Wrap("The totals do not record yet which of their likes belong to viewers. Run counter repair once: it records that, and changes no total. If all your likes come from viewers, add --only-viewers.", 0)...)
		lines = append(lines, listLines(r.UndecidedList, s)...)
	}
	lines = append(lines, findingLines(r.Findings, r.List, s)...)
	if advice := viewersAdvice(r); advice != "" {
		lines = append(append(lines, ""), s.Wrap(advice, 0)...)
	}
	return lines
}

// viewersAdvice returns the first thing to do about a report's findings, or "".
func viewersAdvice(r *audit.ViewersReport) string {
	found := func(kind audit.Kind) bool {
		return slices.ContainsFunc(r.List, func(f audit.Finding) bool { return f.What == kind })
	}
	switch balance := audit.BalanceOf(r); {
	case audit.ContradictionOf(r) != nil:
		return audit.ContradictionOf(r).Error()
	case found(audit.Restoring):
		return "Viewers' likes are missing: " + parcels.RestoreRemedy + "."
	case balance.Lost():
		return "The " + balance.Loss() + ". A repair would give them up. Instead, " + books.BringPairsBack + "."
	case audit.MisplacementOf(r) != nil:
		return audit.MisplacementOf(r).Error()
	case found(audit.PairsOff):
		return "counter repair makes the viewers' share of each video equal to the viewers who like it."
	}
	return ""
}

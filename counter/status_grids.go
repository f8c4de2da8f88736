package main

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"distributed-counter/counter/internal/status"
	"distributed-counter/internal/terminal"
)

// unknown stands for what the status could not learn.
var unknown = terminal.Cell{Text: "?", Color: terminal.Yellow}

func processorGrid(st *status.Status) *terminal.Grid {
	g := &terminal.Grid{Columns: []terminal.Column{
		{Name: "PROCESSOR", Cut: true}, {Name: "PARTITION"}, {Name: "COUNT"},
	}}
	if st.Viewers != nil {
		g.Columns = append(g.Columns, terminal.Column{Name: "VIEWER"})
	}
	g.Columns = append(g.Columns, terminal.Column{Name: "READY"})
	leads := func(stage string, known []int32) terminal.Cell {
		open := func(t status.Task) bool { return t.Stage == stage && t.Unknown && t.Processor == "" }
		if len(known) == 0 && slices.ContainsFunc(st.Tasks, open) {
			return unknown
		}
		return terminal.Cell{Text: partitions(known)}
	}
	for _, p := range st.Processors {
		color := terminal.NoColor
		switch p.Ready {
		case status.IsReady:
			color = terminal.Green
		case status.NotReady, status.Gone:
			color = terminal.Red
		}
		row := []terminal.Cell{{Text: p.Name}}
		row = append(row, leads(status.StagePartition, p.Partition), leads(status.StageCount, p.Count))
		if st.Viewers != nil {
			row = append(row, leads(status.StageViewer, p.Viewer))
		}
		g.Rows = append(g.Rows, append(row, terminal.Cell{Text: string(p.Ready), Color: color}))
	}
	return g
}

// partitions formats a list of partition numbers with ranges, such as "0-3, 7".
func partitions(all []int32) string {
	if len(all) == 0 {
		return "-"
	}
	var parts []string
	for i := 0; i < len(all); {
		last := i
		for last+1 < len(all) && all[last+1] == all[last]+1 {
			last++
		}
		part := fmt.Sprint(all[i])
		if last > i {
			part = fmt.Sprintf("%d-%d", all[i], all[last])
		}
		parts = append(parts, part)
		i = last + 1
	}
	return strings.Join(parts, ", ")
}

// maxTasks is the largest number of tasks that are shown. If there are more tasks, the tasks
// that are behind are listed first.
const maxTasks = 24

func taskGrid(st *status.Status) *terminal.Grid {
	g := &terminal.Grid{Columns: []terminal.Column{
		{Name: "STAGE"}, {Name: "NO.", Right: true}, {Name: "PROCESSOR", Cut: true, Spare: 1},
		{Name: "WAITING", Right: true}, {Name: "HELD BACK", Right: true}, {Name: "COMPLETE UP TO"},
	}}
	behind, rest := []status.Task{}, []status.Task{}
	for _, t := range st.Tasks {
		if len(st.Tasks) > maxTasks && t.Processor != "" && t.HeldBack == 0 && t.Waiting < manyWaiting {
			rest = append(rest, t)
		} else {
			behind = append(behind, t)
		}
	}
	shown := append(behind, rest...)
	shown = shown[:min(len(shown), maxTasks)]
	for _, t := range shown {
		g.Rows = append(g.Rows, taskRow(st, t))
	}
	if more := len(st.Tasks) - len(shown); more > 0 {
		g.Add(fmt.Sprintf("… %d more", more), "", "", "", "", "")
	}
	return g
}

// manyWaiting is a threshold: a task is behind if at least this many records are waiting.
// The number of waiting records is then shown in color.
const manyWaiting = 10_000

func taskRow(st *status.Status, t status.Task) []terminal.Cell {
	processor := terminal.Cell{Text: t.Processor}
	waiting, heldBack := count(t.Waiting, manyWaiting), count(t.HeldBack, manyWaiting)
	if t.Unknown {
		waiting, heldBack = unknown, unknown
	}
	if t.Processor == "" {
		if processor = (terminal.Cell{Text: "none", Color: terminal.Red}); t.Unknown {
			processor = unknown
		}
	}
	until := terminal.Cell{Text: "-"}
	if !t.Until.IsZero() {
		until.Text = timeAndAge(t.Until, st.At)
	}
	return []terminal.Cell{{Text: t.Stage}, {Text: fmt.Sprint(t.Partition)}, processor, waiting, heldBack, until}
}

// count returns a cell with the number n, in color if n >= many.
func count(n, many int64) terminal.Cell {
	cell := terminal.Cell{Text: terminal.Number(uint64(n))}
	if n >= many {
		cell.Color = terminal.Yellow
	}
	return cell
}

// timeAndAge formats a time with its distance from now, such as "03:11:00, 7s ago" or "05:11:00, 2h 0m from now".
func timeAndAge(t, now time.Time) string {
	clock := t.Local().Format(time.TimeOnly)
	if ahead := t.Sub(now); ahead >= time.Second {
		return fmt.Sprintf("%s, %s from now", clock, age(ahead))
	}
	return fmt.Sprintf("%s, %s ago", clock, age(now.Sub(t)))
}

// age formats a duration with at most two units, such as "3s", "4m 5s", "2h 7m" or "3d 4h".
func age(d time.Duration) string {
	d = max(d, 0).Round(time.Second)
	switch {
	case d < time.Minute:
		return fmt.Sprintf("%ds", d/time.Second)
	case d < time.Hour:
		return fmt.Sprintf("%dm %ds", d/time.Minute, d%time.Minute/time.Second)
	case d < 24*time.Hour:
		return fmt.Sprintf("%dh %dm", d/time.Hour, d%time.Hour/time.Minute)
	}
	return fmt.Sprintf("%dd %dh", d/(24*time.Hour), d%(24*time.Hour)/time.Hour)
}

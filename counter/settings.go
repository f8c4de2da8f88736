package main

import (
	"context"

	"github.com/spf13/cobra"

	"distributed-counter/counter/internal/status"
	"distributed-counter/internal/kafka/schema"
	"distributed-counter/internal/settings"
	"distributed-counter/internal/terminal"
)

func settingsCommand(c *console) *cobra.Command {
	var check bool
	cmd := &cobra.Command{
		Use:   "settings",
		Short: "Show all settings with their values, and what is wrong with them",
		Long: `Shows every setting with the value that a process with this environment would
use, and the variable that sets it. docs/reference/settings.md explains each setting. The exit
status is 1 if a process would refuse to start.

With --check it compares the settings with the topics instead, and prints each
difference and what to do about it. The exit status is 1 if there is a difference.
Differences can arise because processors change few settings of an existing topic.
It also warns, on standard error, of requests and features that the brokers lack,
and of optional requests that they refuse. These warnings do not change the
exit status.`,
		Args: cobra.NoArgs,
		// Invalid settings do not stop this command, because its purpose is to show them.
		PersistentPreRunE: func(*cobra.Command, []string) error { return nil },
		RunE: func(cmd *cobra.Command, _ []string) error {
			if check {
				return c.checkSettings(cmd.Context())
			}
			return c.showSettings()
		},
	}
	cmd.Flags().BoolVar(&check, "check", false, "compare the settings with the topics")
	return cmd
}

// checkSettings prints where the topics differ from the settings, and what the brokers lack or refuse.
func (c *console) checkSettings(ctx context.Context) error {
	if err := c.load(); err != nil {
		return err
	}
	f, err := c.fleet()
	if err != nil {
		return err
	}
	defer f.Close()
	misfits, err := status.Misfits(ctx, f, c.schema())
	if err != nil {
		return err
	}
	if err := c.print(misfits, func(s terminal.Screen) []string {
		if len(misfits) == 0 {
			return []string{s.Paint(terminal.Green, "OK") + "  the topics are as the settings describe them"}
		}
		return problemLines(misfits, s)[1:]
	}); err != nil {
		return err
	}
	for _, w := range status.Probe(ctx, f) { // not in the result, whose JSON is a list of differences
		f.Sayf("Warning: %s. Remedy: %s", w.What, w.Remedy)
	}
	if len(misfits) > 0 {
		return errFinding
	}
	return nil
}

// schema returns the topics that the settings describe.
func (c *console) schema() *schema.Config {
	s := &c.settings
	return &schema.Config{
		Topics: s.Topics, IngestionPartitions: s.IngestionPartitions,
		RepartitionPartitions: s.RepartitionPartitions, OutputPartitions: s.OutputPartitions,
		Replication: s.Replication, IngestionRetention: s.IngestionRetention, CreateTime: s.CreateTime,
	}
}

// settingsReport is the output of "counter settings".
type settingsReport struct {
	Settings []settingRow `json:"settings"`
	Notes    []string     `json:"notes,omitempty"`
	Refused  string       `json:"refused,omitempty"` // why a process would not start
}

type settingRow struct {
	Name  string `json:"name"`
	Value string `json:"value"`
	SetBy string `json:"set_by,omitempty"` // the variable that sets the value; empty for a default
}

func (c *console) showSettings() error {
	var report settingsReport
	for _, v := range settings.Values(c.environ) {
		report.Settings = append(report.Settings, settingRow{v.Name, v.Value, v.From})
	}
	_, notes, err := settings.Load(c.environ)
	for _, n := range notes {
		report.Notes = append(report.Notes, n.Name+" "+n.Text)
	}
	if err == nil {
		err = c.load() // unlike settings.Load, this reads the file that COUNTER_KAFKA_TLS_CA names
	}
	if err == nil {
		err = c.settings.Auth(nil).Check()
	}
	if err != nil {
		report.Refused = err.Error()
	}
	if err := c.print(report, report.lines); err != nil {
		return err
	}
	if report.Refused != "" {
		return errFinding
	}
	return nil
}

func (r *settingsReport) lines(s terminal.Screen) []string {
	grid := terminal.Grid{Columns: []terminal.Column{
		{Name: "SETTING"}, {Name: "VALUE", Cut: true}, {Name: "SET BY", Spare: 1},
	}}
	for _, row := range r.Settings {
		value := terminal.Cell{Text: row.Value}
		if row.SetBy == "" {
			value.Color = terminal.Dim
		}
		grid.Rows = append(grid.Rows, []terminal.Cell{{Text: row.Name}, value, {Text: row.SetBy}})
	}
	lines := grid.Lines(s)
	for _, note := range r.Notes {
		lines = append(lines, s.Wrap(note, 0)...)
	}
	if r.Refused != "" {
		lines = append(lines, "", s.Paint(terminal.Red, "a process would not start:"))
		lines = append(lines, r.Refused)
	}
	return lines
}

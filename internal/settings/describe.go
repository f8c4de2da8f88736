package settings

import (
	"fmt"
	"io"
	"strings"
)

// Describe prints all settings, one paragraph each:
//
//	COUNTER_PANE (default 1m; processor, gateway)
//	    the length of the shortest window; …
//	    a duration from 100ms to 1h …
func Describe(w io.Writer) error {
	for _, s := range table() {
		value := s.Default
		if value == "" {
			value = "none"
		}
		also := ""
		if len(s.Aliases) > 0 {
			also = "; also " + strings.Join(s.Aliases, ", ")
		}
		head := fmt.Sprintf("%s (default %s; %s%s)", s.Name, value, s.UsedBy, also)
		if s.set == nil {
			head = s.Name + " (accepted and ignored)"
		}
		if _, err := fmt.Fprintf(w, "%s\n    %s\n    %s\n", head, s.Meaning, s.Accepts); err != nil {
			return fmt.Errorf("describe settings: %w", err)
		}
	}
	return nil
}

// Setting describes a setting.
type Setting = setting

// Table returns all settings, in the order in which -h prints them.
func Table() []Setting { return table() }

// Markdown prints all settings as one table. docs/reference/settings.md has its rows, grouped by subject.
func Markdown(w io.Writer) error {
	var b strings.Builder
	b.WriteString("| setting | default | read by | meaning | accepted |\n|---|---|---|---|---|\n")
	for _, s := range table() {
		names := "`" + strings.Join(append([]string{s.Name}, s.Aliases...), "`, `") + "`"
		value := s.Default
		if value != "" && s.derived == nil {
			value = "`" + value + "`"
		}
		for _, cell := range []string{names, value, s.UsedBy, s.Meaning, s.Accepts} {
			b.WriteString("| " + strings.ReplaceAll(cell, "|", `\|`) + " ")
		}
		b.WriteString("|\n")
	}
	if _, err := io.WriteString(w, b.String()); err != nil {
		return fmt.Errorf("write table of settings: %w", err)
	}
	return nil
}

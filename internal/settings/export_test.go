package settings

import (
	"fmt"
	"io"
	"strings"
)

// Markdown prints all settings as one table. docs/reference/settings.md has its rows, grouped by subject.
func Markdown(w io.Writer) error {
	var b strings.Builder
	b.WriteString("| setting | default | read by | meaning | accepted |\n|---|---|---|---|---|\n")
	for _, s := range Table() {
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

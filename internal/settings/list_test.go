package settings_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"distributed-counter/internal/settings"
)

// readers returns the programs that make starts, and that read a setting.
func readers(s settings.Setting) []string {
	named := strings.Split(s.UsedBy, ", ")
	var programs []string
	for _, program := range []string{"api", "processor", "gateway"} {
		if s.UsedBy == "all" || slices.Contains(named, program) {
			programs = append(programs, program)
		}
	}
	if s.UsedBy == "all" || slices.Contains(named, "counter") || slices.Contains(named, "eraser") {
		programs = append(programs, "eraser") // a verb of counter
	}
	if s.UsedBy == "standalone" || len(programs) > 0 {
		programs = append(programs, "standalone")
	}
	return programs
}

// The scripts need the names of the settings before any program is built.
func TestListForScriptsIsUpToDate(t *testing.T) {
	var list strings.Builder
	list.WriteString("# Each setting, and the programs that read it. go test ./internal/settings -rewrite writes this file.\n")
	for _, s := range settings.Table() {
		for _, name := range append([]string{s.Name}, s.Aliases...) {
			fmt.Fprintln(&list, strings.Join(append([]string{name}, readers(s)...), " "))
		}
	}
	checkGenerated(t, "../../scripts/lib/settings.txt", list.String())
}

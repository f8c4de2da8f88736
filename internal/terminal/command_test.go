package terminal_test

import (
	"os/exec"
	"strings"
	"testing"

	"distributed-counter/internal/terminal"
)

func TestArgumentSurvivesWrappingAndAShell(t *testing.T) {
	texts := []string{"/a/b-1", "a cat", "it's", "$HOME `id` !x", "~", "=ls", "#", "*", "", "猫", " a  b'\\x41", "\ufeffcat"}
	script := `printf '%s|'`
	for _, text := range texts {
		script += " " + terminal.Argument(text)
	}
	script = terminal.Screen{Columns: 1000}.Wrap(script, 0)[0]
	got, err := exec.CommandContext(t.Context(), "bash", "-c", script).Output()
	if want := strings.Join(texts, "|") + "|"; err != nil || string(got) != want {
		t.Errorf("%s prints %q, %v; want %q", script, got, err, want)
	}
}

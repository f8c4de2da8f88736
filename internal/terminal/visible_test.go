package terminal_test

import (
	"testing"

	"distributed-counter/internal/terminal"
)

func TestVisible(t *testing.T) {
	for id, want := range map[string]string{
		"a cat": "a cat", "猫": "猫", "": "",
		"cat ": `"cat\x20"`, "a  b": `"a\x20\x20b"`, "\ufeffcat": `"\ufeffcat"`, "cat\r": `"cat\r"`,
		"a\u00a0b": `"a\u00a0b"`, "cat\u3164": `"cat\u3164"`, "caf\xe9": `"caf\xe9"`,
	} {
		if got := terminal.Visible(id); got != want {
			t.Errorf("Visible(%+q) = %s, want %s", id, got, want)
		}
	}
}

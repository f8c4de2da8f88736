//go:build unix && !linux

package chaos_test

func diskFull(t *tenant) { t.Skip("a small disk needs Linux") }

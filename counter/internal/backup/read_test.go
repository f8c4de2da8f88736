package backup

import (
	"bufio"
	"bytes"
	"cmp"
	"compress/gzip"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"
	"unicode/utf16"

	"distributed-counter/internal/format/pairs"
	"distributed-counter/processor/window"
)

func recorded(t testing.TB) string {
	text, err := os.ReadFile("testdata/v1.backup")
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// content returns all that a backup holds, as text.
func content(ctx context.Context, text string) (string, error) {
	f, err := Read(ctx, strings.NewReader(text), func(string, int64, int64, string) {})
	if err != nil {
		return "", err
	}
	defer f.Close()
	all := fmt.Sprintf("%s %x %d %d %v", f.AsOf.Format(time.RFC3339), f.Fleet, f.Pairs, f.Videos, f.Other)
	err = errors.Join(
		f.eachPair(func(r pairs.Row) error { all += fmt.Sprintf("; %s/%s/%d", r.Viewer, r.Video, r.At); return nil }),
		f.eachOther(func(o window.ImportedTotal) error { all += fmt.Sprintf("; %s=%d", o.ID, o.Total); return nil }))
	return all, err
}

func packed(text string) string {
	var b bytes.Buffer
	w := gzip.NewWriter(&b)
	w.Write([]byte(text))
	w.Close()
	return b.String()
}

// wide returns a text as Windows PowerShell redirects it.
func wide(text string) string {
	b, _ := binary.Append(nil, binary.LittleEndian, utf16.Encode([]rune("\ufeff"+strings.ReplaceAll(text, "\n", "\r\n"))))
	return string(b)
}

func TestMessagesSplitNoLine(t *testing.T) {
	var screen strings.Builder
	w := bufio.NewWriterSize(&screen, 64)
	for line := range strings.Lines(recorded(t)) {
		linef(w, "%s", line)
		screen.WriteString("progress\n")
	}
	w.Flush()
	if _, err := content(t.Context(), screen.String()); err != nil {
		t.Errorf("%v:\n%s", err, &screen)
	}
}

func TestRecordedBackup(t *testing.T) {
	const want = `2026-12-27T12:00:00Z [0102030405ff] 3 2 18014398509481982; ann/Rome, "Italy" é/1706745540000; ann/dog/0; ` +
		`bob/cat/1706745540000; cat=-2; huge=18014398509481984`
	text := recorded(t)
	for name, file := range map[string]string{
		"plain": text, "gzip": packed(text), "Windows": "\ufeff" + strings.ReplaceAll(text, "\n", "\r\n"),
		"no last line end": strings.TrimSpace(text), "empty lines after it": text + "\n\n",
		"PowerShell": wide(text), "PowerShell, then gzip": packed(wide(text)),
		"padded lines":  strings.ReplaceAll(text, "\n", "  \n"),
		"two terminals": strings.ReplaceAll("waiting\n"+strings.Replace(text, "other", "wrote 3 pairs\nother", 1)+"backed up\n", "\n", "\r\r\n"),
	} {
		if got, err := content(t.Context(), file); err != nil || got != want {
			t.Errorf("%s: got %s, %v; want %s", name, got, err, want)
		}
	}
}

// Each file is as that release's "counter backup" wrote it.
func TestBackupsOfReleases(t *testing.T) {
	unscripted := map[string]string{
		"3b7bb7e1": "2026-12-28T16:37:02Z [01ae9be436e8 c55da0a5d2d8] 3 2 993; " +
			"007//héllo//1706745600000; ann/elk/1706745540000; cy/owl/0; owl=1000; yak=-7",
		"82bfbe39": "2026-12-29T10:13:21Z [7791df76cf5f 866cf5b4dabd] 4 2 1005; " + // after a merge into /héllo/
			"007//héllo//1706745600000; ann//héllo//1709251200000; cy/owl/0; " +
			"guest:8a223cee8c33a355f330a07b2543d263/cat/1798539199214; /héllo/=5; owl=1000",
		"7e253210": "2026-12-30T03:11:42Z [09e62801b5a7 136190fcf5a5] 4 3 998; " +
			"007//héllo//1706745600000; ann//héllo//1709251200000; bob/cat/1798600299685; cy/owl/0; " +
			"/héllo/=5; owl=1000; yak=-7",
		"62d1c265": "2026-12-31T08:53:58Z [6e13f1834772 cd4f7c73cfa9] 4 3 1002; " +
			"007//héllo//1706745600000; ann//héllo//1709251200000; cy/owl/0; " +
			"guest:99ebb604216398bcd7ddc5c4e430c6f0/cat/1798707213756; /héllo/=5; owl=1000; yak=-3",
	}
	files, err := filepath.Glob("testdata/????????.backup")
	if err != nil || len(files) <= len(unscripted) {
		t.Fatalf("backups: %q, %v, want more than %d", files, err, len(unscripted))
	}
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		release := strings.TrimSuffix(filepath.Base(file), ".backup")
		want := cmp.Or(unscripted[release], scriptedContent(text))
		if got, err := content(t.Context(), string(text)); err != nil || got != want {
			t.Errorf("%s: got %s, %v; want %s", release, got, err, want)
		}
	}
}

// scriptedContent returns the content of a backup by scripts/release/record.sh. Only the time and the fleet differ.
func scriptedContent(text []byte) string {
	const likes = "3 3 1002; 007//héllo//1706745600000; ann//héllo//1709251200000; cy/owl/0; /héllo/=5; owl=1000; yak=-3"
	header := regexp.MustCompile(`"as_of":"(.+?)","fleet":\["(\w+)","(\w+)"\]`)
	return string(header.Expand(nil, []byte("$1 [$2 $3] "), text, header.FindSubmatchIndex(text))) + likes
}

func TestDamagedBackupIsRefused(t *testing.T) {
	text := recorded(t)
	for want, file := range map[string]string{
		"checksum":          strings.Replace(text, "cat\t-2", "cat\t2", 1),
		"line 2 is neither": strings.Replace(text, "bob", "me", 1),
		"follows its end":   text + text,
		"newer release":     strings.Replace(text, "backup\t1", "backup\t2", 1),
		"counter import":    "video,total\ncat,1\n",
		"PowerShell":        wide(strings.Replace(text, "é", "├⌐", 1)), // decoded as code page 437
		"re-encoded":        wide(packed(text)),
		"UTF-16":            wide(text)[2:],
		"tabs":              strings.ReplaceAll(text, "\t", "  "),
		"does not match":    strings.Replace(text, "other\tcat\t", "other cat ", 1), // it passes for a message
		"empty":             "",
		"unexpected EOF":    packed(text)[:len(packed(text))-3],
	} {
		if _, err := content(t.Context(), file); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want an error with %q", err, want)
		}
	}
	for n := range len(text) - 1 {
		if _, err := content(t.Context(), text[:n]); err == nil {
			t.Errorf("the first %d of %d bytes pass for a backup", n, len(text))
		}
	}
}

// Whatever is accepted with the recorded checksum has the recorded content.
func FuzzRead(f *testing.F) {
	text := recorded(f)
	want, _ := content(f.Context(), text)
	f.Add(text)
	f.Fuzz(func(t *testing.T, file string) {
		if got, err := content(t.Context(), file); err == nil && strings.Contains(file, text[len(text)-65:]) && got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	})
}

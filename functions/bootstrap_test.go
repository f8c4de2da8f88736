//go:build unix

package main_test

import (
	"archive/zip"
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"distributed-counter/internal/testing/program"
	"distributed-counter/internal/testing/race"
	"distributed-counter/internal/testing/tool"
)

// deployed runs the script of a checkout that builds the files for deployment: <folder>/bootstrap and <folder>.zip.
func deployed(t *testing.T, checkout, architecture string) (folder string) {
	t.Helper()
	folder = filepath.Join(t.TempDir(), "videos")
	script := filepath.Join(checkout, "scripts", "build", "lambda.sh")
	if out, err := exec.Command(script, architecture, folder).CombinedOutput(); err != nil {
		t.Fatalf("build for %s: %v\n%s", architecture, err, out)
	}
	return folder
}

// Building the same sources gives the same bytes, whatever folder the sources are in. The zip has
// what Lambda expects: an executable bootstrap in its root.
func TestBuildIsReproducible(t *testing.T) {
	race.SkipShort(t)
	elsewhere := filepath.Join(t.TempDir(), "elsewhere")
	if err := os.Symlink(program.Root(t), elsewhere); err != nil {
		t.Fatal(err)
	}
	once, again := deployed(t, "..", "own"), deployed(t, elsewhere, "own")
	for _, pair := range [][2]string{
		{filepath.Join(once, "bootstrap"), filepath.Join(again, "bootstrap")},
		{once + ".zip", again + ".zip"},
	} {
		first, err := os.ReadFile(pair[0])
		if err != nil {
			t.Fatal(err)
		}
		second, err := os.ReadFile(pair[1])
		if err != nil {
			t.Fatal(err)
		}
		if !bytes.Equal(first, second) {
			t.Errorf("%s: two builds differ, of %d and %d bytes", filepath.Base(pair[0]), len(first), len(second))
		}
	}

	archive, err := zip.OpenReader(again + ".zip")
	if err != nil {
		t.Fatal(err)
	}
	defer archive.Close()
	got := map[string]bool{}
	for _, f := range archive.File {
		got[f.Name] = f.Mode().IsRegular() && f.Mode()&0o111 == 0o111
	}
	if diff := cmp.Diff(map[string]bool{"bootstrap": true}, got); diff != "" {
		t.Errorf("files in the zip, and whether they are executable (-want +got):\n%s", diff)
	}
}

// Lambda loads the bootstrap at each cold start. Only CI enforces the bound, so that it stops no user's own edit.
func TestBootstrapStaysSmall(t *testing.T) {
	race.SkipShort(t)
	const bound = 15_700_000
	info, err := os.Stat(filepath.Join(deployed(t, "..", "own"), "bootstrap"))
	if err != nil {
		t.Fatal(err)
	}
	report := t.Logf
	if os.Getenv("CI") != "" {
		report = t.Errorf
	}
	if info.Size() >= bound {
		report("the bootstrap has %d bytes, want less than %d", info.Size(), bound)
	}
}

// The binary for arm64, which is deployed by default, accepts likes. On a machine
// with another architecture, the test runs the binary in an emulator.
func TestLambdaOnArm64(t *testing.T) {
	race.SkipShort(t)
	var command []string
	if runtime.GOARCH != "arm64" {
		qemu, err := exec.LookPath("qemu-aarch64-static")
		if err != nil {
			tool.Missing(t, "qemu-aarch64-static (package qemu-user-static)")
		}
		command = []string{qemu}
	}
	folder := deployed(t, "..", "arm64")
	kafka, lambda := broker(t), newRuntime(t)
	startAs(t, append(command, filepath.Join(folder, "bootstrap")),
		lambda.environ("KAFKA_BROKERS="+kafka.ListenAddrs()[0], "COUNTER_API_DEADLINE=25s", "COUNTER_GRACE=40s")...)
	for _, file := range []string{"rest-api.json", "http-api.json"} {
		if a := lambda.invoke(file, event(t, file, nil), time.Minute); a.StatusCode != 200 {
			t.Errorf("%s: %d %s, error %q; want 200", file, a.StatusCode, a.Body, a.failed)
		}
	}
	if diff := cmp.Diff(map[string]int{cat: 2}, likesIn(t, kafka)); diff != "" {
		t.Errorf("likes in Kafka (-want +got):\n%s", diff)
	}
}

// Lambda freezes the process between invocations, sometimes for minutes. Meanwhile
// the broker closes its connections, or a network device drops them without sending a TCP reset. The next like
// must be answered 200 nevertheless, and counted once.
func TestLambdaAfterAFreeze(t *testing.T) {
	for _, tc := range []struct {
		name string
		end  func(*connections)
	}{
		{"closed by the broker", (*connections).close},
		{"dropped on the way", (*connections).drop},
	} {
		t.Run(tc.name, func(t *testing.T) {
			t.Parallel()
			var open connections
			kafka, lambda := broker(t, open.listen()), newRuntime(t)
			p := start(t, lambda.environ("KAFKA_BROKERS="+kafka.ListenAddrs()[0], "COUNTER_API_DEADLINE=6s", "COUNTER_GRACE=10s")...)
			like := func(id string) {
				if a := lambda.invoke(id, event(t, "rest-api.json", withPath("/videos/"+id+"/likes", "")), time.Minute); a.StatusCode != 200 {
					t.Errorf("%s: %d %s, error %q; want 200", id, a.StatusCode, a.Body, a.failed)
				}
			}
			like("before")
			p.freeze()
			if n := open.count(); n == 0 {
				t.Fatal("the process has no connection to the broker")
			}
			tc.end(&open)
			p.thaw()
			like("after")
			like("later")
			if diff := cmp.Diff(map[string]int{"before": 1, "after": 1, "later": 1}, likesIn(t, kafka)); diff != "" {
				t.Errorf("likes in Kafka (-want +got):\n%s", diff)
			}
		})
	}
}

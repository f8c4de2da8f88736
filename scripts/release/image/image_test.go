package main

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"fmt"
	"os"
	"testing"
	"testing/fstest"
	"time"

	"github.com/google/go-cmp/cmp"
)

func ourDockerfile(t *testing.T) string {
	t.Helper()
	text, err := os.ReadFile("../../../deploy/docker/Dockerfile")
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// This test fails if the Dockerfile uses something that this command does not support. Without this test, such a
// problem would show only when a release is made.
func TestEachProgramHasAStage(t *testing.T) {
	for _, name := range []string{"functions", "gateway", "counter", "processor", "standalone"} {
		s, err := readStage(ourDockerfile(t), name, map[string]string{"VERSION": "v1.2.3"})
		if err != nil {
			t.Fatal(err)
		}
		c := s.config
		got := fmt.Sprint(c.Entrypoint, " ", c.User, " ", c.Labels["org.opencontainers.image.version"])
		if want := "[" + name + "] 10001:10001 v1.2.3"; got != want {
			t.Errorf("entry point, user and version: %s, want %s", got, want)
		}
	}
	if _, err := readStage("FROM scratch AS a\nRUN true\n", "a", nil); err == nil {
		t.Error("readStage accepted an unknown instruction, want an error")
	}
}

func TestLayer(t *testing.T) {
	files := t.TempDir()
	err := os.CopyFS(files, fstest.MapFS{
		"source/etc/ssl/certs/ca-certificates.crt": {},
		"source/empty/data":                        {Mode: os.ModeDir},
		"counting/out/processor":                   {Mode: 0o700},
		"counting/sbom/processor/sbom.cdx.json":    {},
		"counting/out/other":                       {},
	})
	if err != nil {
		t.Fatal(err)
	}
	s, err := readStage(ourDockerfile(t), "processor", nil)
	if err != nil {
		t.Fatal(err)
	}
	layer, _, err := (&release{time: time.Unix(7, 0)}).layer(s, files)
	if err != nil {
		t.Fatal(err)
	}
	zip, err := gzip.NewReader(bytes.NewReader(layer))
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	r := tar.NewReader(zip)
	for h, err := r.Next(); err == nil; h, err = r.Next() {
		got = append(got, fmt.Sprint(h.FileInfo().Mode(), " ", h.Uid, " ", h.ModTime.Unix(), " ", h.Name))
	}
	want := []string{
		"drwxr-xr-x 0 7 etc/", "drwxr-xr-x 0 7 etc/ssl/", "drwxr-xr-x 0 7 etc/ssl/certs/", "-rw-r--r-- 0 7 etc/ssl/certs/ca-certificates.crt",
		"drwxr-xr-x 10001 7 data/",
		"drwxr-xr-x 0 7 usr/", "drwxr-xr-x 0 7 usr/local/", "drwxr-xr-x 0 7 usr/local/bin/", "-rwxr-xr-x 0 7 usr/local/bin/processor",
		"-rw-r--r-- 0 7 sbom.cdx.json",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("files (-want +got):\n%s", diff)
	}
}

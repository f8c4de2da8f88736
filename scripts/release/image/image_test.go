package main

import (
	"archive/tar"
	"bytes"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"
	"testing/fstest"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-containerregistry/pkg/v1/layout"
	"github.com/google/go-containerregistry/pkg/v1/validate"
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
	for _, name := range []string{"functions", "gateway", "counter", "counter-sql", "processor", "standalone"} {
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

// ourRelease returns a release whose files are in a new folder.
func ourRelease(t *testing.T) *release {
	t.Helper()
	r := &release{dockerfile: ourDockerfile(t), files: t.TempDir(), version: "v1.2.3", time: time.Unix(7, 0).UTC()}
	for _, architecture := range []string{"amd64", "arm64"} {
		err := os.CopyFS(filepath.Join(r.files, architecture), fstest.MapFS{
			"source/etc/ssl/certs/ca-certificates.crt":     {},
			"source/empty/data":                            {Mode: os.ModeDir},
			"processor-build/out/processor":                {Mode: 0o700, Data: []byte(architecture)},
			"processor-build/sbom/processor/sbom.cdx.json": {},
			"processor-build/out/other":                    {},
			"source/temporary/tmp":                         {Mode: os.ModeDir},
			"counter-build/out/counter":                    {Mode: 0o700},
			"counter-build/sbom/counter/sbom.cdx.json":     {},
			"licenses": {Mode: os.ModeDir},
		})
		tmp := filepath.Join(r.files, architecture, "source/temporary/tmp")
		if err = errors.Join(err, os.Chmod(tmp, os.ModeSticky|0o777)); err != nil {
			t.Fatal(err)
		}
	}
	return r
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func TestArchiveIsAReproducibleLayout(t *testing.T) {
	var first, second bytes.Buffer
	if err := errors.Join(ourRelease(t).write(&first, "processor"), ourRelease(t).write(&second, "processor")); err != nil {
		t.Fatal(err)
	}
	if !bytes.Equal(first.Bytes(), second.Bytes()) {
		t.Error("two archives of the same files differ")
	}
	dir := t.TempDir()
	unpack := exec.Command("tar", "-x", "-C", dir)
	unpack.Stdin = &first
	must(unpack.Output())
	top := must(layout.ImageIndexFromPath(dir))
	if err := validate.Index(top); err != nil {
		t.Fatal(err)
	}
	tagged := must(top.IndexManifest()).Manifests[0]
	got := []string{tagged.Annotations["org.opencontainers.image.ref.name"]}
	for _, image := range must(must(top.ImageIndex(tagged.Digest)).IndexManifest()).Manifests {
		got = append(got, fmt.Sprint(image.Platform, " ", image.MediaType, image.ArtifactType))
	}
	const oci = " application/vnd.oci.image.manifest.v1+json"
	if diff := cmp.Diff([]string{"v1.2.3", "linux/amd64" + oci, "linux/arm64" + oci}, got); diff != "" {
		t.Errorf("tag and images (-want +got):\n%s", diff)
	}
}

// layer returns the mode, owner, time and name of each file in a program's image.
func layer(t *testing.T, program string) []string {
	t.Helper()
	index := must(ourRelease(t).index(program))
	image := must(index.Image(must(index.IndexManifest()).Manifests[0].Digest))
	var got []string
	r := tar.NewReader(must(must(image.Layers())[0].Uncompressed()))
	for h, err := r.Next(); err == nil; h, err = r.Next() {
		got = append(got, fmt.Sprint(h.FileInfo().Mode(), " ", h.Uid, " ", h.ModTime.Unix(), " ", h.Name))
	}
	return got
}

func TestCounterCanWriteTemporaryFiles(t *testing.T) {
	if got := layer(t, "counter"); !slices.Contains(got, "dtrwxrwxrwx 0 7 tmp/") {
		t.Errorf("files: %q, want a tmp/ that every user can write", got)
	}
}

func TestLayer(t *testing.T) {
	want := []string{
		"drwxr-xr-x 0 7 etc/", "drwxr-xr-x 0 7 etc/ssl/", "drwxr-xr-x 0 7 etc/ssl/certs/", "-rw-r--r-- 0 7 etc/ssl/certs/ca-certificates.crt",
		"drwxr-xr-x 10001 7 data/",
		"drwxr-xr-x 0 7 usr/", "drwxr-xr-x 0 7 usr/local/", "drwxr-xr-x 0 7 usr/local/bin/", "-rwxr-xr-x 0 7 usr/local/bin/processor",
		"-rw-r--r-- 0 7 sbom.cdx.json",
	}
	if diff := cmp.Diff(want, layer(t, "processor")); diff != "" {
		t.Errorf("files (-want +got):\n%s", diff)
	}
}

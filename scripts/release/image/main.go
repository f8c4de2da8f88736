// Command image makes the container images of a release, without Docker. Each image is
// an archive of an OCI layout, with all architectures. The output is reproducible.
//
// The Dockerfile stays the only description of the images: this command reads the Dockerfile's last
// stages, which only copy files and configure the image. For "COPY --from=STAGE", the command
// takes the files from the folder ARCHITECTURE/STAGE. It also adds the files of the folder
// ARCHITECTURE/licenses to each image. scripts/release/release.sh fills these folders.
//
// The command is a module of its own, because the programs need none of its dependencies.
package main

import (
	"bytes"
	"compress/gzip"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/layout"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/tarball"
	"github.com/google/go-containerregistry/pkg/v1/types"
)

// release holds the inputs that all images share.
type release struct {
	dockerfile      string // the text of the Dockerfile, not its path
	files           string
	version, commit string
	time            time.Time
}

func main() {
	var r release
	dockerfile := flag.String("dockerfile", "", "the Dockerfile")
	flag.StringVar(&r.files, "files", "", "the folder of the files to copy, with a subfolder for each architecture")
	flag.StringVar(&r.version, "version", "", "the version, which is also the tag")
	flag.StringVar(&r.commit, "commit", "", "the commit")
	seconds := flag.Int64("time", 0, "the time of the images and their files, in seconds since 1970")
	out := flag.String("out", "", "the prefix of the output paths; each image is written to PREFIX + STAGE.tar")
	flag.Parse()
	text, err := os.ReadFile(*dockerfile)
	r.dockerfile, r.time = string(text), time.Unix(*seconds, 0).UTC()
	for _, name := range flag.Args() {
		var image bytes.Buffer
		if err == nil {
			err = r.write(&image, name)
		}
		if err == nil {
			err = os.WriteFile(*out+name+".tar", image.Bytes(), 0o644)
		}
		if err != nil {
			fmt.Fprintf(os.Stderr, "make the image %s: %v\n", name, err)
			os.Exit(1)
		}
	}
}

// write writes the images of a stage as an archive of an OCI layout.
func (r *release) write(w io.Writer, name string) error {
	index, err := r.index(name)
	if err != nil {
		return err
	}
	dir, err := os.MkdirTemp("", "image")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(dir) }()
	tagged := mutate.IndexAddendum{Add: index, Descriptor: v1.Descriptor{Annotations: map[string]string{
		"org.opencontainers.image.ref.name": r.version,
		"io.containerd.image.name":          "docker.io/distributed-counter/" + name + ":" + r.version,
	}}}
	if _, err := layout.Write(dir, mutate.AppendManifests(empty.Index, tagged)); err != nil {
		return err
	}
	a := newArchive(w, r.time)
	return errors.Join(a.copy(dir, copying{folder: "/"}), a.close())
}

// index returns the images of a stage, one for each architecture.
func (r *release) index(name string) (v1.ImageIndex, error) {
	s, err := readStage(r.dockerfile, name, map[string]string{"VERSION": r.version, "COMMIT": r.commit})
	if err != nil {
		return nil, err
	}
	s.copies = append(s.copies, copying{from: "licenses", folder: "/usr/share/doc/distributed-counter/"})
	architectures, err := os.ReadDir(r.files)
	if err != nil {
		return nil, err
	}
	var images []mutate.IndexAddendum
	for _, a := range architectures {
		config := &v1.ConfigFile{
			OS: "linux", Architecture: a.Name(), Created: v1.Time{Time: r.time},
			Config: s.config, RootFS: v1.RootFS{Type: "layers"},
		}
		image, err := r.image(s, config)
		if err != nil {
			return nil, err
		}
		images = append(images, mutate.IndexAddendum{
			Add: untyped{image}, Descriptor: v1.Descriptor{Platform: config.Platform()},
		})
	}
	return mutate.AppendManifests(empty.Index, images...), nil
}

// untyped keeps the field artifactType out of an index. Debian 12's skopeo does not know the
// field, and cannot push such an index with its digest unchanged.
type untyped struct{ v1.Image }

func (untyped) ArtifactType() (string, error) { return "", nil }

// image returns an image whose only layer has the files of a stage.
func (r *release) image(s *stage, config *v1.ConfigFile) (v1.Image, error) {
	var files bytes.Buffer
	a := newArchive(&files, r.time)
	for _, c := range s.copies {
		if err := a.copy(filepath.Join(r.files, config.Architecture, c.from, c.source), c); err != nil {
			return nil, err
		}
	}
	if err := a.close(); err != nil {
		return nil, err
	}
	open := func() (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(files.Bytes())), nil }
	layer, err := tarball.LayerFromOpener(open, tarball.WithMediaType(types.OCILayer),
		tarball.WithCompressionLevel(gzip.DefaultCompression), tarball.WithCompressedCaching)
	if err != nil {
		return nil, err
	}
	image, err := mutate.ConfigFile(empty.Image, config)
	if err != nil {
		return nil, err
	}
	image = mutate.ConfigMediaType(mutate.MediaType(image, types.OCIManifestSchema1), types.OCIConfigJSON)
	return mutate.Append(image, mutate.Addendum{Layer: layer, History: v1.History{Created: config.Created}})
}

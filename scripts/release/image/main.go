// Command image makes the container images of a release, without Docker. Each image is
// an archive of an OCI layout, with all architectures. The output is reproducible.
//
// The Dockerfile stays the only description of the images: this command reads the Dockerfile's last
// stages, which only copy files and configure the image. For "COPY --from=STAGE", the command
// takes the files from the folder ARCHITECTURE/STAGE. It also adds the files of the folder
// ARCHITECTURE/licenses to each image. scripts/release/release.sh fills these folders.
package main

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"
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

// object is a JSON object. Its members are written in the order of their names.
type object = map[string]any

const mediaType = "application/vnd.oci.image."

// layout holds the files of an OCI layout, by path.
type layout map[string][]byte

// add adds a blob, and returns its descriptor.
func (l layout) add(kind string, data []byte) object {
	sum := sha256.Sum256(data)
	l[fmt.Sprintf("blobs/sha256/%x", sum)] = data
	return object{"mediaType": mediaType + kind, "digest": fmt.Sprintf("sha256:%x", sum), "size": len(data)}
}

func encode(o object) []byte {
	data, _ := json.Marshal(o) // cannot fail: all values can be encoded
	return data
}

func index(manifests ...object) []byte {
	return encode(object{"schemaVersion": 2, "mediaType": mediaType + "index.v1+json", "manifests": manifests})
}

// write writes the image of a stage.
func (r *release) write(w io.Writer, name string) error {
	s, err := readStage(r.dockerfile, name, map[string]string{"VERSION": r.version, "COMMIT": r.commit})
	if err != nil {
		return err
	}
	s.copies = append(s.copies, copying{from: "licenses", folder: "/usr/share/doc/distributed-counter/"})
	architectures, err := os.ReadDir(r.files)
	if err != nil {
		return err
	}
	l := layout{"oci-layout": encode(object{"imageLayoutVersion": "1.0.0"})}
	var manifests []object
	for _, a := range architectures {
		layer, digest, err := r.layer(s, filepath.Join(r.files, a.Name()))
		if err != nil {
			return err
		}
		config := object{"os": "linux", "architecture": a.Name(), "created": r.time, "config": s.config,
			"rootfs": object{"type": "layers", "diff_ids": []string{digest}}}
		manifest := l.add("manifest.v1+json", encode(object{
			"schemaVersion": 2, "mediaType": mediaType + "manifest.v1+json",
			"config": l.add("config.v1+json", encode(config)), "layers": []object{l.add("layer.v1.tar+gzip", layer)},
		}))
		manifest["platform"] = object{"os": "linux", "architecture": a.Name()}
		manifests = append(manifests, manifest)
	}
	image := l.add("index.v1+json", index(manifests...))
	image["annotations"] = object{
		"org.opencontainers.image.ref.name": r.version,
		"io.containerd.image.name":          "docker.io/distributed-counter/" + name + ":" + r.version,
	}
	l["index.json"] = index(image)
	a := r.archive(w)
	for _, name := range slices.Sorted(maps.Keys(l)) {
		a.add(tar.Header{Name: name, Mode: 0o644}, l[name])
	}
	return a.close()
}

// layer returns the files of a stage as a compressed archive, and the digest of the
// uncompressed archive.
func (r *release) layer(s *stage, files string) (data []byte, digest string, err error) {
	var compressed bytes.Buffer
	zip, sum := gzip.NewWriter(&compressed), sha256.New()
	a := r.archive(io.MultiWriter(zip, sum))
	for _, c := range s.copies {
		source := filepath.Join(files, c.from, c.source)
		err := filepath.WalkDir(source, func(file string, d fs.DirEntry, err error) error {
			if err != nil || file == source && d.IsDir() { // COPY copies a folder's contents, not the folder
				return err
			}
			name := filepath.ToSlash(strings.TrimPrefix(file, source))
			if file == source {
				name = d.Name()
			}
			h := tar.Header{Name: path.Join(c.folder, name)[1:], Mode: 0o755, Uid: c.uid, Gid: c.gid}
			if d.IsDir() {
				h.Name += "/"
				a.add(h, nil)
				return nil
			}
			if info, err := d.Info(); err == nil && info.Mode()&0o100 == 0 {
				h.Mode = 0o644
			}
			content, err := os.ReadFile(file)
			a.add(h, content)
			return err
		})
		if err != nil {
			return nil, "", err
		}
	}
	err = errors.Join(a.close(), zip.Close())
	return compressed.Bytes(), fmt.Sprintf("sha256:%x", sum.Sum(nil)), err
}

// archive writes a tar archive in which all files have the same time.
type archive struct {
	w       *tar.Writer
	time    time.Time
	written map[string]bool
	err     error
}

func (r *release) archive(w io.Writer) *archive {
	return &archive{w: tar.NewWriter(w), time: r.time, written: map[string]bool{"./": true}}
}

// add adds a file, or a folder if the name ends with a slash. It also adds missing
// parent folders, with root as their owner.
func (a *archive) add(h tar.Header, content []byte) {
	if parent := path.Dir(path.Clean(h.Name)) + "/"; !a.written[parent] {
		a.add(tar.Header{Name: parent, Mode: 0o755}, nil)
	}
	a.written[h.Name], h.ModTime, h.Size = true, a.time, int64(len(content))
	if a.err == nil {
		a.err = a.w.WriteHeader(&h)
	}
	if a.err == nil {
		_, a.err = a.w.Write(content)
	}
}

func (a *archive) close() error { return errors.Join(a.err, a.w.Close()) }

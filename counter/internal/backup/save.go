package backup

import (
	"cmp"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"distributed-counter/counter/internal/cluster"
	"distributed-counter/counter/internal/outfile"
	"distributed-counter/counter/internal/parcels"
	"distributed-counter/internal/atomicfile"
)

// datedName is the time layout for the names of backups in a folder. These names sort by age.
const datedName = "likes-20060102T150405Z.backup.gz"

// Save is like [Write], but writes a file, which appears only when it is complete, and is compressed if its name ends
// in .gz. If path is a folder, the file is named after the time.
//
// If strict is set, it is a warning that path may be the last copy of some likes. A backup with any warning then gets a
// name that ends in .incomplete, so that it neither replaces a good one nor passes for the newest.
func Save(ctx context.Context, c *cluster.Cluster, path string, strict bool) (*Summary, error) {
	stem := path
	if IsFolder(path) {
		atomicfile.RemoveDrafts(path, isDated)
		stem = filepath.Join(path, "likes")
		path = filepath.Join(path, time.Now().UTC().Format(datedName))
	}
	file, err := kind.Create(path, 0o600, outfile.Strict(strict)) // pairs are personal data
	if errors.As(err, new(syscall.Errno)) {
		return nil, fmt.Errorf(`%w: name a place that may be written, or "-" for standard output`, err)
	} else if err != nil {
		return nil, err
	}
	defer file.Discard()
	s, err := writeDraft(ctx, c, file)
	if err != nil {
		return nil, err
	}
	if why := file.WhySpare(); why != nil {
		s.warn(why)
	}
	aside := s.aside(stem)
	if strict && file.Target != "" && len(s.Warnings) > 0 {
		s.File = aside
		return s, file.CommitAside(aside)
	}
	s.File = path
	if err := file.Commit(); err != nil {
		return nil, err
	}
	if len(s.Warnings) == 0 && s.supersedes(aside) {
		_ = os.Remove(aside) // otherwise the next backup tries again
	}
	return s, nil
}

// aside returns the name for a doubtful backup. It reuses a name if it may, so that a series of failures does not fill
// the disk.
func (s *Summary) aside(stem string) string {
	name := stem + ".incomplete"
	for n := 2; kind.WhySpare(name, s.contents()) != nil; n++ {
		name = fmt.Sprintf("%s.%d.incomplete", stem, n)
	}
	return name
}

func isDated(name string) bool {
	_, err := time.Parse(datedName, name)
	return err == nil
}

// IsFolder reports whether path names a folder that exists.
func IsFolder(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.IsDir()
}

func writeDraft(ctx context.Context, c *cluster.Cluster, file *outfile.File) (*Summary, error) {
	if !strings.HasSuffix(strings.ToLower(file.Path), ".gz") {
		return Write(ctx, c, file)
	}
	packed, _ := gzip.NewWriterLevel(file, gzip.BestSpeed) // the level is valid
	s, err := Write(ctx, c, packed)
	return s, cmp.Or(err, packed.Close())
}

// Prune deletes the oldest of the dated backups that s supersedes in its folder, until keep are left, s included.
//
// It spares a backup that has far more than the newer ones. A fleet that has lost likes may show no sign of it, and
// that backup is then their last copy.
func (s *Summary) Prune(keep int) error {
	folder := filepath.Dir(s.File)
	entries, err := os.ReadDir(folder)
	most := s.contents()
	for _, entry := range slices.Backward(entries) {
		path := filepath.Join(folder, entry.Name())
		if !isDated(entry.Name()) || path >= s.File || !s.supersedes(path) {
			continue
		}
		if keep--; keep > 0 {
			continue
		}
		if old, _ := kind.Read(path); old.FarAbove(most) { // supersedes has read its header
			s.Spared = append(s.Spared, path)
			most.Likes, most.Rows = max(old.Likes, most.Likes), max(old.Rows, most.Rows)
		} else {
			err = errors.Join(err, os.Remove(path))
		}
	}
	return err
}

// kind describes backups. Their rows are the pairs, and their likes include those of the pairs.
var kind = outfile.Kind{Name: "a backup", Source: "fleet", Measure: measure}

func (s *Summary) contents() outfile.Contents {
	other, _ := s.Other.Float64()
	return outfile.Contents{Origins: parcels.Origins(s.Fleet), Likes: float64(s.Pairs) + other, Rows: float64(s.Pairs)}
}

func measure(_ string, r io.Reader) (c outfile.Contents, ours bool) {
	var f File
	lines, err := f.begin(r)
	if err != nil {
		return c, false
	}
	c.Origins = parcels.Origins(f.Fleet)
	for lines.next() {
		if strings.HasPrefix(lines.line, "pair\t") {
			c.Rows++
		} else if strings.HasPrefix(lines.line, "other\t") {
			other, _ := strconv.ParseFloat(lines.line[strings.LastIndexByte(lines.line, '\t')+1:], 64)
			c.Likes += other
		}
	}
	c.Likes += c.Rows
	return c, true
}

// supersedes reports whether path is a backup of the same fleet, or of one that it goes on from. After Kafka is lost,
// the new and empty fleet has flawless backups, which must not push out those that have the likes.
func (s *Summary) supersedes(path string) bool {
	file, err := os.Open(path)
	if err != nil {
		return false
	}
	defer file.Close()
	var old File
	_, err = old.begin(file)
	return err == nil && s.contents().GoesOnFrom(outfile.Contents{Origins: parcels.Origins(old.Fleet)})
}

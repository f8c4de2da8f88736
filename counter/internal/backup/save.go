package backup

import (
	"cmp"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"distributed-counter/counter/internal/cluster"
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
		removeParts(path)
		stem = filepath.Join(path, "likes")
		path = filepath.Join(path, time.Now().UTC().Format(datedName))
	}
	file, err := atomicfile.Create(path, 0o600) // pairs are personal data
	if err != nil {
		return nil, fmt.Errorf(`%w: name a place that may be written, or "-" for standard output`, err)
	}
	defer file.Discard()
	s, err := writeDraft(ctx, c, file)
	if err != nil {
		return nil, err
	}
	s.File = path
	aside := s.aside(stem)
	if strict && file.Target != "" {
		if why := s.whySpare(path); why != "" {
			s.warnf("%s %s: if likes were lost, bring them back from it (docs/backup.md#restore); "+
				"otherwise move it away, or add --strict=false", path, why)
		}
		if len(s.Warnings) > 0 {
			s.File, file.Target = aside, aside
		}
	}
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
	for n := 2; s.whySpare(name) != ""; n++ {
		name = fmt.Sprintf("%s.%d.incomplete", stem, n)
	}
	return name
}

// whySpare returns why the file at path may be the last copy of some likes, or "" if s may replace it.
func (s *Summary) whySpare(path string) string {
	switch old := sizeOf(path); {
	case old == size{}: // missing, empty, or no backup
		return ""
	case !s.supersedes(path):
		return "is a backup of another fleet, or from before this one got new topics"
	case old.farAbove(s.size()):
		return "has more than twice the likes or pairs of this backup"
	}
	return ""
}

// IsFolder reports whether path names a folder that exists.
func IsFolder(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.IsDir()
}

func writeDraft(ctx context.Context, c *cluster.Cluster, file *atomicfile.File) (*Summary, error) {
	if !strings.HasSuffix(strings.ToLower(file.Path), ".gz") {
		return Write(ctx, c, file)
	}
	packed, _ := gzip.NewWriterLevel(file, gzip.BestSpeed) // the level is valid
	s, err := Write(ctx, c, packed)
	return s, cmp.Or(err, packed.Close())
}

// removeParts frees the space that killed commands have left in a folder. A recent file may still be written.
func removeParts(folder string) {
	names, _ := fs.Glob(os.DirFS(folder), "likes-*.backup.gz.*.part") // the pattern is valid
	for _, name := range names {
		path := filepath.Join(folder, name)
		if info, err := os.Stat(path); err == nil && time.Since(info.ModTime()) > 12*time.Hour {
			_ = os.Remove(path)
		}
	}
}

// Prune deletes the oldest of the dated backups that s supersedes in its folder, until keep are left, s included.
//
// It spares a backup that has far more than the newer ones. A fleet that has lost likes may show no sign of it, and
// that backup is then their last copy.
func (s *Summary) Prune(keep int) error {
	folder := filepath.Dir(s.File)
	entries, err := os.ReadDir(folder)
	most := s.size()
	for _, entry := range slices.Backward(entries) {
		path := filepath.Join(folder, entry.Name())
		if _, other := time.Parse(datedName, entry.Name()); other != nil || path >= s.File || !s.supersedes(path) {
			continue
		}
		if keep--; keep > 0 {
			continue
		}
		if old := sizeOf(path); old.farAbove(most) {
			s.Spared, most = append(s.Spared, path), size{max(old.pairs, most.pairs), max(old.likes, most.likes)}
		} else {
			err = errors.Join(err, os.Remove(path))
		}
	}
	return err
}

// size is roughly how much a backup has. The likes include those of the pairs.
type size struct{ pairs, likes float64 }

func (s *Summary) size() size {
	other, _ := s.Other.Float64()
	return size{float64(s.Pairs), float64(s.Pairs) + other}
}

func (a size) farAbove(b size) bool { return farMore(a.pairs, b.pairs) || farMore(a.likes, b.likes) }

func farMore(a, b float64) bool {
	const few = 10
	return a > 2*b && a >= b+few
}

// sizeOf adds up a backup, as far as it can be read.
func sizeOf(path string) (n size) {
	peek(path, func(_ Header, lines *scanner) {
		for lines.next() {
			if strings.HasPrefix(lines.line, "pair\t") {
				n.pairs++
			} else if strings.HasPrefix(lines.line, "other\t") {
				other, _ := strconv.ParseFloat(lines.line[strings.LastIndexByte(lines.line, '\t')+1:], 64)
				n.likes += other
			}
		}
	})
	n.likes += n.pairs
	return n
}

// supersedes reports whether path is a backup of the same fleet, or of one that it goes on from. After Kafka is lost,
// the new and empty fleet has flawless backups, which must not push out those that have the likes.
func (s *Summary) supersedes(path string) (same bool) {
	peek(path, func(old Header, _ *scanner) {
		same = slices.ContainsFunc(old.Fleet, func(n parcels.FleetName) bool { return slices.Contains(s.Fleet, n) })
	})
	return same
}

// peek calls see with the header and the further lines of a file, if that is a backup.
func peek(path string, see func(Header, *scanner)) {
	file, err := os.Open(path)
	if err != nil {
		return
	}
	defer file.Close()
	var old File
	if lines, err := old.begin(file); err == nil {
		see(old.Header, lines)
	}
}

package table

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"hash"
	"io"
	"io/fs"
	"os"
	"syscall"
	"time"

	"distributed-counter/counter/internal/parcels"
)

// version is that of the format of exports.
const version = 1

// A Manifest describes an export. It is stored beside the file, as JSON.
type Manifest struct {
	Version  int       `json:"version"`
	AsOf     time.Time `json:"as_of"`
	Rows     int64     `json:"rows"`
	Checksum string    `json:"checksum"` // "sha256:" and the hash of the file's bytes
	// Fleet has the names of the fleet that wrote an export.
	Fleet []parcels.FleetName `json:"fleet,omitempty"`
}

// ManifestPath returns the path of a file's manifest.
func ManifestPath(path string) string { return path + ".manifest" }

func checksum(h hash.Hash) string { return fmt.Sprintf("sha256:%x", h.Sum(nil)) }

// checkManifest returns the manifest of a file that matches it, or nil if there is none.
func checkManifest(path string) (*Manifest, error) {
	if path == "-" {
		return nil, nil
	}
	beside := ManifestPath(path)
	data, err := os.ReadFile(beside)
	if errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ENAMETOOLONG) {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	var m Manifest
	if err := json.Unmarshal(data, &m); err != nil || m.Version < 1 {
		return nil, fmt.Errorf("%s is damaged: use another copy, or delete it to read the file unchecked", beside)
	}
	if m.Version > version {
		return nil, fmt.Errorf("%s says that the file has format version %d: use a newer release", beside, m.Version)
	}
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	h := sha256.New()
	if _, err := io.Copy(h, file); err != nil {
		return nil, err
	}
	if checksum(h) != m.Checksum {
		return nil, fmt.Errorf("the file does not match the checksum in %s, so it is cut off or changed: use another copy or, if you edited it, delete that manifest",
			beside)
	}
	return &m, nil
}

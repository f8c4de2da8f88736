package table

import (
	"bufio"
	"bytes"
	"encoding/json"
	"io"
	"io/fs"
	"os"
	"slices"
	"strconv"
	"strings"

	"distributed-counter/counter/internal/outfile"
	"distributed-counter/counter/internal/parcels"
	"distributed-counter/internal/text"
)

// A Layout is a kind of table that a [Writer] writes. Its columns tell its files from others.
type Layout struct {
	Name    string // as in [outfile.Kind]
	Columns []string
	Totals  bool        // the last column has each row's likes
	Usual   bool        // people's own tables have these columns too, so a file without a manifest may be one
	Mode    fs.FileMode // of a new file
}

func (l Layout) kind() outfile.Kind {
	return outfile.Kind{Name: l.Name, Source: "fleet", Measure: l.measure}
}

// measure adds up a table in either format. Each row has one line, since ids have no control characters.
func (l Layout) measure(path string, r io.Reader) (c outfile.Contents, ours bool) {
	lines := bufio.NewScanner(text.NewReader(r))
	lines.Scan()
	sample := map[string]bool{}
	add := func() {
		if len(sample) < sampleRows {
			sample[string(rowIDs(lines.Bytes()))] = false
		}
		likes := 1.0
		if row := bytes.TrimSuffix(lines.Bytes(), []byte("}")); l.Totals {
			likes, _ = strconv.ParseFloat(string(row[bytes.LastIndexAny(row, ",:")+1:]), 64)
		}
		c.Likes += likes
		c.Rows++
	}
	var members []string
	err := eachMember(lines.Bytes(), func(name []byte, _ Cell) error {
		members = append(members, string(name))
		return nil
	})
	if err == nil && slices.Equal(members, l.Columns) {
		add()
	} else if lines.Text() != strings.Join(l.Columns, ",") {
		return c, false
	}
	for lines.Scan() {
		add()
	}
	var m Manifest
	if data, err := os.ReadFile(ManifestPath(path)); err == nil && json.Unmarshal(data, &m) == nil {
		c.Origins = parcels.Origins(m.Fleet)
	} else if l.Usual {
		c.Sample = sample
	}
	return c, true
}

// rowIDs returns a row without its last column, which has the total or the time.
func rowIDs(row []byte) []byte { return row[:max(bytes.LastIndexByte(row, ','), 0)] }

// manifests have no likes, so none is better than another.
var manifests = outfile.Kind{Name: "a manifest", Measure: func(_ string, r io.Reader) (outfile.Contents, bool) {
	var m Manifest
	return outfile.Contents{}, json.NewDecoder(r).Decode(&m) == nil && m.Checksum != ""
}}

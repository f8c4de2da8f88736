package broker

import (
	"bytes"
	"cmp"
	"crypto/rand"
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"
)

// These constants describe the files that kfake keeps in addition to the segments.
const (
	formatVersion = 1           // the version of the file format; it is the same for all these files
	metaFile      = "meta.json" // holds the cluster id
	topicsFile    = "topics.json"
	producersFile = "pids.log"
	groupsFile    = "groups.log"
	sessionFile   = "session_state.json" // keeps group members and open transactions across a restart
	snapshotFile  = "snapshot.json"      // a partition's state at shutdown; kfake ignores it if the segments changed
)

// sharedID is the cluster id of a broker without a folder, and of the folders of earlier releases.
const sharedID = "embedded"

// clusterID returns the cluster id of a folder. For a new folder it returns a random id, which kfake saves before it
// serves. It replaces sharedID by a hash of the topics' random ids, so that a backup of the folder gets the same id.
func clusterID(root *os.Root) (string, error) {
	idOf := func(seed string) string { return fmt.Sprintf("%s-%.8x", sharedID, sha256.Sum256([]byte(seed))) }
	const path = metaFile
	data, err := root.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return idOf(rand.Text()), nil
	} else if err != nil {
		return "", err
	}
	var meta struct {
		Version int    `json:"version"`
		ID      string `json:"cluster_id"`
	}
	if err := json.Unmarshal(data, &meta); err != nil {
		return "", fmt.Errorf("read %s: %w", path, err)
	}
	if meta.ID != sharedID || meta.Version != formatVersion { // kfake refuses a newer version
		return meta.ID, nil
	}
	topics, err := readTopics(root)
	if err != nil {
		return "", err
	}
	var ids []string
	for _, t := range topics {
		ids = append(ids, t.ID)
	}
	slices.Sort(ids)
	meta.ID = idOf(cmp.Or(strings.Join(ids, ""), rand.Text()))
	if data, err = json.Marshal(meta); err != nil {
		return "", err
	}
	return meta.ID, replaceFile(root, path, data)
}

// topic is an entry of the topics file.
type topic struct {
	Name       string
	ID         string
	Partitions int32
	Configs    map[string]string
}

// Kafka's defaults.
const (
	defaultRetention  = 7 * 24 * time.Hour
	defaultTombstones = 24 * time.Hour
)

func readTopics(root *os.Root) ([]*topic, error) {
	const path = topicsFile
	data, err := root.ReadFile(path)
	if err != nil {
		return nil, unlessMissing(err)
	}
	var file struct {
		Version int
		Topics  []*topic
	}
	if err := json.Unmarshal(data, &file); err != nil {
		return nil, fmt.Errorf("read %s: %w", path, err)
	}
	if file.Version != formatVersion {
		return nil, fmt.Errorf("read %s: the file has format version %d, but the embedded broker reads only version %d",
			path, file.Version, formatVersion)
	}
	return file.Topics, nil
}

func (t *topic) compacted() bool { return strings.Contains(t.Configs["cleanup.policy"], "compact") }

// retention returns how long the topic keeps a record, and reports whether its records expire at all.
func (t *topic) retention() (ms int64, bounded bool) {
	ms = t.millis("retention.ms", defaultRetention)
	return ms, ms >= 0 && !t.compacted()
}

func (t *topic) millis(setting string, otherwise time.Duration) int64 {
	if ms, err := strconv.ParseInt(t.Configs[setting], 10, 64); err == nil {
		return ms
	}
	return otherwise.Milliseconds()
}

// An entry of the producers file or the groups file has a length, a checksum, a
// version, and JSON. The length and the checksum cover the version and the JSON.
const (
	entryHeadBytes    = 8
	entryVersionBytes = 2
)

// cutTornEntry removes an incomplete entry from the end of a file. Otherwise kfake would
// append new entries after the incomplete one, and could never read the new entries.
// It calls see with the JSON of each complete entry.
func cutTornEntry(root *os.Root, path string, see func(entry []byte)) error {
	data, err := root.ReadFile(path)
	if err != nil {
		return unlessMissing(err)
	}
	rest := data
	for len(rest) >= entryHeadBytes {
		end := entryHeadBytes + int64(binary.LittleEndian.Uint32(rest))
		if end < entryHeadBytes+entryVersionBytes || end > int64(len(rest)) ||
			binary.LittleEndian.Uint32(rest[4:]) != crc32.Checksum(rest[entryHeadBytes:end], castagnoli) {
			break
		}
		see(rest[entryHeadBytes+entryVersionBytes : end])
		rest = rest[end:]
	}
	return truncate(root, path, int64(len(data)-len(rest)))
}

// recoverProducers repairs the producers file, and leaves each transactional id only its newest producer id.
//
// When the epochs of a producer id run out, kfake takes a new id, but forgets the old one only in memory. It would
// load both, later save them in any order, and then fence the wrong one. An appended entry retires the old id, since a
// copy of the file might not fit on the disk.
func recoverProducers(root *os.Root) error {
	names, newest := make(map[int64]string), make(map[string]int64)
	err := cutTornEntry(root, producersFile, func(data []byte) {
		var entry struct {
			Type, TxID string
			PID        int64
		}
		if json.Unmarshal(data, &entry) == nil && entry.Type == "init" { // kfake skips invalid JSON, too
			names[entry.PID], newest[entry.TxID] = entry.TxID, entry.PID
		}
	})
	for id, name := range names {
		if err == nil && name != "" && newest[name] != id {
			err = appendProducer(root, fmt.Sprintf(`{"type":"init","pid":%d,"epoch":%d}`, id, math.MaxInt16))
		}
	}
	return err
}

// fence notes in the producers file that a transaction has ended, and raises the producer's epoch.
// Otherwise a producer that has outlived the broker could continue that transaction.
func fence(root *os.Root, p producer, committed bool) error {
	return appendProducer(root,
		fmt.Sprintf(`{"type":"endtx","pid":%d,"epoch":%d,"commit":%t}`, p.id, p.epoch+1, committed))
}

// appendProducer appends an entry with the given JSON to the producers file.
func appendProducer(root *os.Root, text string) error {
	body := append(binary.LittleEndian.AppendUint16(nil, formatVersion), text...)
	entry := binary.LittleEndian.AppendUint32(nil, uint32(len(body)))
	entry = binary.LittleEndian.AppendUint32(entry, crc32.Checksum(body, castagnoli))
	return appendFile(root, producersFile, append(entry, body...))
}

// updateSnapshot lists the current segments of a partition in its snapshot file. Otherwise kfake would ignore
// the snapshot as outdated, and open transactions would not survive the restart of kfake.
//
// updateSnapshot also drops the aborted transactions below the offset abortedBelow from the snapshot,
// since compaction has removed their records and markers. If such a transaction were still listed, a
// consumer would never find its marker. The consumer would then treat all later records of that
// transaction's producer as aborted.
func updateSnapshot(root *os.Root, dir string, abortedBelow int64) error {
	type abortedTransaction struct {
		Producer int64 `json:"producer_id"`
		First    int64 `json:"first_offset"`
		Last     int64 `json:"last_offset"`
	}
	path := filepath.Join(dir, snapshotFile)
	data, err := root.ReadFile(path)
	if err != nil {
		return err
	}
	var fields map[string]json.RawMessage
	if err := json.Unmarshal(data, &fields); err != nil {
		return fmt.Errorf("read %s: %w", path, err)
	}
	var aborted []abortedTransaction
	if list, there := fields["aborted_txns"]; there {
		if err := json.Unmarshal(list, &aborted); err != nil {
			return fmt.Errorf("read %s: %w", path, err)
		}
	}
	p := partition{root: root, dir: dir}
	if err := p.list(); err != nil {
		return err
	}
	var segments []map[string]int64
	for _, s := range p.segments {
		segments = append(segments, map[string]int64{"base_offset": s.base, "size": s.size})
	}
	snapshot := make(map[string]any)
	for name, value := range fields {
		snapshot[name] = value
	}
	snapshot["segments"] = segments
	removed := func(a abortedTransaction) bool { return a.Last < abortedBelow }
	snapshot["aborted_txns"] = slices.DeleteFunc(aborted, removed)
	if data, err = json.Marshal(snapshot); err != nil {
		return err
	}
	return root.WriteFile(path, data, 0o644) // kfake ignores an incomplete snapshot
}

// setEpoch writes a leader epoch into the snapshot of a partition, since kfake has no other way to be told one.
// That has no effect if the snapshot is missing, damaged or outdated.
func setEpoch(p *partition, epoch int32) error {
	root, path := p.root, filepath.Join(p.dir, snapshotFile)
	if p.size() == 0 { // kfake reads the snapshot only if there is a segment
		empty := fmt.Appendf(nil, `{"version":%d,"epoch":%d,"segments":[{"base_offset":0,"size":0}]}`, formatVersion, epoch)
		return errors.Join(root.MkdirAll(p.dir, 0o755), appendFile(root, filepath.Join(p.dir, "0"+segmentSuffix), nil),
			root.WriteFile(path, empty, 0o644))
	}
	data, err := root.ReadFile(path)
	var fields map[string]json.RawMessage
	if valid := json.Unmarshal(data, &fields) == nil && fields != nil; !valid {
		return unlessMissing(err)
	}
	value := strconv.Itoa(int(epoch))
	if string(fields["epoch"]) == value {
		return nil
	}
	fields["epoch"] = json.RawMessage(value)
	if data, err = json.Marshal(fields); err != nil {
		return err
	}
	return root.WriteFile(path, data, 0o644)
}

// restartTimeouts edits the session file so that the timeout of each open transaction begins anew when
// kfake starts. This avoids a bug in kfake. If a timeout passes while kfake is stopped, kfake aborts
// the transaction on starting up, but does not fence the producer. The producer could then write the
// rest of the transaction's records and commit them, although the first records were aborted.
func restartTimeouts(root *os.Root) error {
	const path = sessionFile
	data, err := root.ReadFile(path)
	if err != nil {
		return unlessMissing(err)
	}
	return replaceFile(root, path, bytes.ReplaceAll(data, []byte(`"txStart":"`), []byte(`"ignored":"`)))
}

// replaceFile replaces the contents of a file, so that a kill or a power cut leaves either the old or the new ones.
// Package atomicfile goes by paths, so it would write into a backup that has taken the place of the open folder.
func replaceFile(root *os.Root, path string, data []byte) error {
	if err := root.WriteFile(path+".new", data, 0o644); err != nil {
		return err
	}
	if err := syncPath(root.Open, path+".new", (*os.File).Sync); err != nil {
		return err
	}
	return root.Rename(path+".new", path)
}

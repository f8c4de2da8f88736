package broker

import (
	"encoding/binary"
	"errors"
	"io"
	"os"
	"time"
)

// decisionFile holds the [decision]. It is never replaced, so it also identifies the folder.
const decisionFile = "committing"

// A decision identifies the transaction that is being committed. The transaction counts as
// committed once the decision is on the disk, as with PREPARE_COMMIT in Kafka. kfake
// ends one transaction at a time, so the file needs only one entry.
//
// The decision is written before kfake checks the request, so kfake may still refuse the commit.
// That does no harm. kfake refuses a commit only if the producer has no open transaction with
// the request's epoch. So if the process is then killed, [recoverData] finds no open transaction
// that matches the decision, and commits nothing.
type decision struct {
	file    *os.File
	disk    *syncer
	commits producer // noProducer if no commit is under way
}

const decisionBytes = 8 + 2

func openDecision(root *os.Root, disk *syncer) (*decision, error) {
	file, err := root.OpenFile(decisionFile, os.O_RDWR|os.O_CREATE, 0o644)
	if err != nil {
		return nil, err
	}
	d := &decision{file, disk, noProducer}
	var data [decisionBytes]byte
	switch _, err := file.ReadAt(data[:], 0); {
	case err == nil:
		d.commits = producer{int64(binary.BigEndian.Uint64(data[:])), int16(binary.BigEndian.Uint16(data[8:]))}
	case !errors.Is(err, io.EOF):
		file.Close()
		return nil, err
	}
	return d, nil
}

// set replaces the decision. The disk gets the markers of the last commit first, then the decision, and only then
// what kfake writes next. In any other order, a power cut could leave a part of a transaction committed.
func (d *decision) set(p producer) error {
	if p == d.commits {
		return nil
	}
	if err := d.disk.flush(); err != nil {
		return err
	}
	data := binary.BigEndian.AppendUint16(binary.BigEndian.AppendUint64(nil, uint64(p.id)), uint16(p.epoch))
	if _, err := d.file.WriteAt(data, 0); err != nil {
		return err
	}
	d.commits = p
	return d.disk.syncNow(d.file)
}

// recoverData repairs the damage that a kill or a power cut may have left in the files, and ends all open
// transactions. It commits the transaction that the decision names, and aborts the others. kfake must not be
// running. If the process is killed during recoverData, the next call does the rest. It returns the
// history of each partition, by folder.
func recoverData(root *os.Root, d *decision) (map[string]history, error) {
	parts, err := readPartitions(root)
	if err != nil {
		return nil, err
	}
	err = errors.Join(
		d.disk.syncNow(d.file), // a kill may have come between the write and its sync
		recoverProducers(root),
		cutTornEntry(root, groupsFile, func([]byte) {}),
		// kfake would reopen the transactions that this file lists.
		unlessMissing(root.Remove(sessionFile)),
		root.RemoveAll(preparedDir),
	)
	if err != nil {
		return nil, err
	}
	histories := make(map[string]history, len(parts))
	for _, p := range parts {
		if histories[p.dir], err = recoverPartition(root, p, d.commits); err != nil {
			return nil, err
		}
	}
	return histories, nil
}

func recoverPartition(root *os.Root, p *partition, committed producer) (history, error) {
	var (
		open = make(map[int64]producer)
		last string // the newest segment
		h    = history{topicID: p.topic.ID}
	)
	for _, s := range p.segments {
		if s.base < h.end { // a cleaning replaced this segment, but the process died before removing it
			if err := s.remove(); err != nil {
				return h, err
			}
			continue
		}
		// Rebuild the index. kfake writes a batch and its index entry separately, so a kill can
		// leave a batch without an entry. kfake would treat such a batch as committed, even if
		// the batch belongs to an open transaction.
		var index []byte
		intact, err := s.scan(0, func(b *batch, _ int64) error {
			index = appendIndex(index, b)
			h.add(b)
			if b.inTransaction() {
				open[b.ProducerID] = producer{b.ProducerID, b.ProducerEpoch}
			} else if b.IsControl() {
				delete(open, b.ProducerID)
			}
			return nil
		})
		switch {
		case err != nil:
		case intact == 0:
			err = s.remove()
		case intact < s.size:
			err = truncate(root, s.path, intact)
		}
		if err == nil && intact > 0 {
			last, err = s.path, root.WriteFile(indexOf(s.path), index, 0o644)
		}
		if err != nil {
			return h, err
		}
	}
	// Write a marker for each open transaction. Left to itself, kfake would abort these transactions
	// without writing markers. Consumers would then treat later records of the same producers as
	// aborted, too. In addition, a producer's next commit marker would make the aborted records look committed.
	for _, owner := range open {
		if err := fence(root, owner, owner == committed); err != nil {
			return h, err
		}
		b := marker(h.end, h.lastEpoch(), owner, owner == committed, time.Now())
		if err := appendSegment(root, last, func(write func(*batch) error) error { return write(&b) }); err != nil {
			return h, err
		}
		h.add(&b)
	}
	return h, nil
}

package broker

import (
	"encoding/binary"
	"errors"
	"io"
	"os"
	"path/filepath"
	"time"
)

// decisionFile is the file that holds the id and epoch of the producer whose transaction is being committed.
const decisionFile = "committing"

// A decision identifies the transaction that is being committed. The transaction counts as
// committed once the decision is written to its file, as with PREPARE_COMMIT in Kafka. kfake
// ends one transaction at a time, so the file needs only one entry.
//
// The decision is written before kfake checks the request, so kfake may still refuse the commit.
// That does no harm. kfake refuses a commit only if the producer has no open transaction with
// the request's epoch. So if the process is then killed, [recoverData] finds no open transaction
// that matches the decision, and commits nothing.
type decision struct {
	file    *os.File
	commits producer // noProducer if no commit is under way
}

const decisionBytes = 8 + 2

func openDecision(path string) (*decision, error) {
	file, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE, 0o644)
	if err != nil {
		return nil, err
	}
	d := &decision{file, noProducer}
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

func (d *decision) set(p producer) error {
	if p == d.commits {
		return nil
	}
	data := binary.BigEndian.AppendUint16(binary.BigEndian.AppendUint64(nil, uint64(p.id)), uint16(p.epoch))
	if _, err := d.file.WriteAt(data, 0); err != nil {
		return err
	}
	d.commits = p
	return nil
}

// recoverData repairs the damage that a kill may have left in the files, and ends all open transactions.
// It commits the transaction that the decision names, and aborts the others. kfake must not be
// running. If the process is killed during recoverData, the next call does the rest.
func recoverData(dir string, d *decision) error {
	parts, err := readPartitions(dir)
	if err != nil {
		return err
	}
	err = errors.Join(
		recoverProducers(dir),
		cutTornEntry(filepath.Join(dir, groupsFile), func([]byte) {}),
		// kfake would reopen the transactions that this file lists.
		unlessMissing(os.Remove(filepath.Join(dir, sessionFile))),
		os.RemoveAll(filepath.Join(dir, preparedDir)),
	)
	if err != nil {
		return err
	}
	for _, p := range parts {
		if err := recoverPartition(dir, p, d.commits); err != nil {
			return err
		}
	}
	return nil
}

func recoverPartition(dir string, p *partition, committed producer) error {
	var (
		open        = make(map[int64]producer)
		last        string // the newest segment
		end         int64
		leaderEpoch int32
	)
	for _, s := range p.segments {
		if s.base < end { // a cleaning replaced this segment, but the process died before removing it
			if err := s.remove(); err != nil {
				return err
			}
			continue
		}
		// Rebuild the index. kfake writes a batch and its index entry separately, so a kill can
		// leave a batch without an entry. kfake would treat such a batch as committed, even if
		// the batch belongs to an open transaction.
		var index []byte
		intact, err := s.scan(0, func(b *batch, _ int64) error {
			index, end, leaderEpoch = appendIndex(index, b), b.End(), b.PartitionLeaderEpoch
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
			err = os.Truncate(s.path, intact)
		}
		if err == nil && intact > 0 {
			last, err = s.path, os.WriteFile(indexOf(s.path), index, 0o644)
		}
		if err != nil {
			return err
		}
	}
	// Write a marker for each open transaction. Left to itself, kfake would abort these transactions
	// without writing markers. Consumers would then treat later records of the same producers as
	// aborted, too. In addition, a producer's next commit marker would make the aborted records look committed.
	for _, owner := range open {
		if err := fence(dir, owner, owner == committed); err != nil {
			return err
		}
		b := marker(end, leaderEpoch, owner, owner == committed, time.Now())
		if err := appendSegment(last, func(write func(*batch) error) error { return write(&b) }); err != nil {
			return err
		}
		end = b.End()
	}
	return nil
}

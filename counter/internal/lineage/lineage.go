// Package lineage knows whose likes a fleet has, so that no backup or export is added to a fleet that has its likes.
//
// A fleet has a name for its ingestion topic and one for its changelog, since each may be replaced alone. A fleet that
// takes over another's likes, from a file or a copy, notes all of that fleet's names as tags in its positions.
package lineage

import (
	"bytes"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"maps"
	"slices"

	"distributed-counter/counter/internal/cluster"
	"distributed-counter/counter/internal/importid"
	"distributed-counter/counter/internal/parcels"
	"distributed-counter/processor/window"
)

// Name is the beginning of the id of a topic.
type Name [6]byte

// MarshalText returns the name in hex.
func (n Name) MarshalText() ([]byte, error) { return hex.AppendEncode(nil, n[:]), nil }

// UnmarshalText parses what MarshalText returns.
func (n *Name) UnmarshalText(text []byte) error {
	b, err := hex.AppendDecode(nil, text)
	if copy(n[:], b); err != nil || len(b) != len(n) {
		return fmt.Errorf("%.20q is not the name of a fleet", text)
	}
	return nil
}

// source is the beginning of the hash of the file from which a fleet has a name. It is zero if there was no file.
type source [5]byte

func tag(n Name, from source) window.ImportID {
	return importid.ID{Kind: importid.Fleet, Name: n, Source: from}.Encode()
}

// Adopted returns the receipt with which a position remembers a topic that its fleet was copied from.
func Adopted(topic window.TopicID) window.Receipt {
	return window.Receipt{Import: tag(Name(topic[:]), source{}), Partitions: 1, Through: window.AllVideos}
}

// sources returns the names of a fleet, and where it has each from.
func sources(ctx context.Context, c *cluster.Cluster) (map[Name][]source, error) {
	positions, err := c.Positions(ctx)
	if err != nil {
		return nil, err
	}
	listed, err := c.List.Topics(ctx, c.Topics.Ingestion, c.Topics.Changelog)
	if err != nil {
		return nil, fmt.Errorf("list topics: %w", err)
	}
	all := make(map[Name][]source)
	for _, topic := range listed {
		all[Name(topic.ID[:])] = []source{{}}
	}
	for _, pos := range slices.DeleteFunc(positions, func(pos *window.Position) bool { return pos == nil }) {
		for _, r := range pos.Imports.Receipts {
			if id := importid.Parse(r.Import); id.Kind == importid.Fleet {
				all[id.Name] = append(all[id.Name], id.Source)
			}
		}
	}
	return all, nil
}

// Of returns the names of a fleet.
func Of(ctx context.Context, c *cluster.Cluster) ([]Name, error) {
	all, err := sources(ctx, c)
	return slices.SortedFunc(maps.Keys(all), func(a, b Name) int { return bytes.Compare(a[:], b[:]) }), err
}

// ErrKnown is the error for a file whose likes a fleet has.
var ErrKnown = errors.New("this fleet has the file's likes already, so they would count twice: it has written the " +
	"file, goes on from the fleet that has, or has got another file of that fleet")

// Check returns [ErrKnown] if the fleet has one of a file's names, unless it has them from this very file.
func Check(ctx context.Context, c *cluster.Cluster, names []Name, digest [32]byte) error {
	all, err := sources(ctx, c)
	for _, n := range names {
		if slices.ContainsFunc(all[n], func(s source) bool { return s != source(digest[:]) }) {
			return ErrKnown
		}
	}
	return err
}

// Claim gives the fleet the names of a file, before that file's likes are added.
func Claim(ctx context.Context, c *cluster.Cluster, names []Name, digest [32]byte) error {
	if err := Check(ctx, c, names, digest); err != nil {
		return err
	}
	for _, n := range names {
		if err := parcels.Seal(ctx, c, tag(n, source(digest[:]))); err != nil {
			return err
		}
	}
	return Check(ctx, c, names, digest) // another file may have come at the same time
}

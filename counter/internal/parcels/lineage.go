package parcels

import (
	"bytes"
	"context"
	"encoding/hex"
	"fmt"
	"maps"
	"slices"

	"distributed-counter/counter/internal/cluster"
	"distributed-counter/counter/internal/doubt"
	"distributed-counter/counter/internal/importid"
	"distributed-counter/processor/window"
)

// FleetName says whose likes a fleet has, so that no backup or export is added to a fleet that has its likes. It is
// the beginning of the id of a topic.
//
// A fleet has a name for its ingestion topic and one for its changelog, since each may be replaced alone. A fleet that
// takes over another's likes, from a file or a copy, notes all of that fleet's names as tags in its positions.
type FleetName [6]byte

// MarshalText returns the name in hex.
func (n FleetName) MarshalText() ([]byte, error) { return hex.AppendEncode(nil, n[:]), nil }

// UnmarshalText parses what MarshalText returns.
func (n *FleetName) UnmarshalText(text []byte) error {
	b, err := hex.AppendDecode(nil, text)
	if copy(n[:], b); err != nil || len(b) != len(n) {
		return fmt.Errorf("%.20q is not the name of a fleet", text)
	}
	return nil
}

// Origins returns the names of a fleet as text, or nil if there are none.
func Origins(names []FleetName) (origins []string) {
	for _, n := range names {
		origins = append(origins, hex.EncodeToString(n[:]))
	}
	return origins
}

// source is the beginning of the hash of the file from which a fleet has a name. It is zero if there was no file.
type source [5]byte

func lineageTag(n FleetName, from source) window.ImportID {
	return importid.ID{Kind: importid.Fleet, Name: n, Source: from}.Encode()
}

// AdoptedReceipt returns the receipt with which a position remembers a topic that its fleet was copied from.
func AdoptedReceipt(topic window.TopicID) window.Receipt {
	return window.Receipt{Import: lineageTag(FleetName(topic[:]), source{}), Partitions: 1, Through: window.AllVideos}
}

// sources returns the names of a fleet, and where it has each from. It also takes names from the given kinds of tags.
func sources(ctx context.Context, c *cluster.Cluster, also ...importid.Kind) (map[FleetName][]source, error) {
	positions, err := c.Positions(ctx)
	if err != nil {
		return nil, err
	}
	listed, err := c.List.Topics(ctx, c.Topics.Ingestion, c.Topics.Changelog)
	if err != nil {
		return nil, fmt.Errorf("list topics: %w", err)
	}
	all := make(map[FleetName][]source)
	for _, topic := range listed {
		all[FleetName(topic.ID[:])] = []source{{}}
	}
	for _, pos := range slices.DeleteFunc(positions, func(pos *window.Position) bool { return pos == nil }) {
		for _, r := range pos.Imports.Receipts {
			if id := importid.Parse(r.Import); id.Kind == importid.Fleet || slices.Contains(also, id.Kind) {
				all[id.Name] = append(all[id.Name], id.Source)
			}
		}
	}
	return all, nil
}

// FleetNames returns the names of a fleet.
func FleetNames(ctx context.Context, c *cluster.Cluster) ([]FleetName, error) {
	all, err := sources(ctx, c)
	return sortedNames(all), err
}

// PairNames returns the names of a fleet, and those of the fleets whose exports of pairs it has imported.
func PairNames(ctx context.Context, c *cluster.Cluster) ([]FleetName, error) {
	all, err := sources(ctx, c, importid.Pairs)
	return sortedNames(all), err
}

func sortedNames(all map[FleetName][]source) []FleetName {
	return slices.SortedFunc(maps.Keys(all), func(a, b FleetName) int { return bytes.Compare(a[:], b[:]) })
}

// ClaimPairs adds the names of an export of pairs to the [PairNames], before its pairs are added. They do not become
// [FleetNames]: the fleet still lacks the other likes, so a backup or the totals of that fleet may follow.
func ClaimPairs(ctx context.Context, c *cluster.Cluster, names []FleetName, digest [32]byte) error {
	if len(names) == 0 {
		return nil
	}
	known, err := PairNames(ctx, c)
	for _, n := range names {
		if err == nil && !slices.Contains(known, n) {
			err = Seal(ctx, c, importid.ID{Kind: importid.Pairs, Name: n, Source: source(digest[:])}.Encode())
		}
	}
	return err
}

// Inherits reports whether a fleet has got likes or pairs from a backup, from another fleet's export, or from a copy of
// its topics. The export of pairs with the given digest does not count, so that its import can be repeated.
func Inherits(ctx context.Context, c *cluster.Cluster, digest [32]byte) (bool, error) {
	positions, err := c.Positions(ctx)
	inherits := func(r window.Receipt) bool {
		id := importid.Parse(r.Import)
		return id.Kind == importid.Fleet || id.Kind == importid.Journal ||
			id.Kind == importid.Pairs && id.Source != source(digest[:])
	}
	return slices.ContainsFunc(positions, func(pos *window.Position) bool {
		return pos != nil && slices.ContainsFunc(pos.Imports.Receipts, inherits)
	}), err
}

// ErrKnownLikes is the error for a file whose likes a fleet has.
var ErrKnownLikes = doubt.KnownLikes.Errorf("this fleet has the file's likes already, so they would count twice: " +
	"the file comes from this fleet, or from one whose likes it has got by a restore, an import or a failover")

// CheckLineage returns [ErrKnownLikes] if the fleet has one of a file's names, unless it has them from this very file.
func CheckLineage(ctx context.Context, c *cluster.Cluster, names []FleetName, digest [32]byte) error {
	all, err := sources(ctx, c)
	for _, n := range names {
		if slices.ContainsFunc(all[n], func(s source) bool { return s != source(digest[:]) }) {
			return ErrKnownLikes
		}
	}
	return err
}

// HasClaimed reports whether [ClaimLineage] has run for a file, so that the fleet may have some of its likes.
func HasClaimed(ctx context.Context, c *cluster.Cluster, names []FleetName, digest [32]byte) (bool, error) {
	all, err := sources(ctx, c)
	return slices.ContainsFunc(names, func(n FleetName) bool { return slices.Contains(all[n], source(digest[:])) }), err
}

// ClaimLineage gives the fleet the names of a file, before that file's likes are added.
func ClaimLineage(ctx context.Context, c *cluster.Cluster, names []FleetName, digest [32]byte) error {
	if err := CheckLineage(ctx, c, names, digest); err != nil {
		return err
	}
	for _, n := range names {
		if err := Seal(ctx, c, lineageTag(n, source(digest[:]))); err != nil {
			return err
		}
	}
	return CheckLineage(ctx, c, names, digest) // another file may have come at the same time
}

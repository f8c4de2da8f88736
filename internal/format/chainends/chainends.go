// Package chainends has the record in which a sparse commit of PARTITION says where each repartition partition's
// chain ends.
//
// The record follows the position in its transaction, unless all chains end at the position. It has the key of a
// request to resume, whose value is otherwise empty. A processor that cannot parse the value therefore finds the ends
// in the repartition topic. If it went on from the position alone, it would leave a gap in each chain that lags.
//
// The value is:
//
//	byte     version: 1
//	per repartition partition:
//	  uvarint  by how many places its chain ends before the position's place
package chainends

import "encoding/binary"

const version = 1

// Append appends the value of the record.
func Append(dst []byte, lags []int64) []byte {
	dst = append(dst, version)
	for _, lag := range lags {
		dst = binary.AppendUvarint(dst, uint64(lag))
	}
	return dst
}

// Parse returns the lags in a value. It returns nil unless they fit the number of repartition partitions, and the place
// of the position before them.
func Parse(value []byte, partitions int, place int64) []int64 {
	if len(value) == 0 || value[0] != version {
		return nil
	}
	rest := value[1:]
	lags := make([]int64, partitions)
	for q := range lags {
		lag, size := binary.Uvarint(rest)
		if size <= 0 || lag > uint64(place) {
			return nil
		}
		lags[q] = int64(lag)
		rest = rest[size:]
	}
	if len(rest) > 0 {
		return nil
	}
	return lags
}

package counts

import (
	"encoding/binary"
	"errors"

	"distributed-counter/internal/kv"
	"distributed-counter/likes"
)

// The first byte of a row holds these flags, which show what the rest of the row contains. Bit i+1
// stands for the final count of window i.
const (
	rowRunning = 1 << 0
	rowRare    = 1 << (len(likes.Windows) + 1)
)

var errRow = errors.New("the row of a video is damaged: stop the gateway, and rename COUNTER_GATEWAY_DIR/counts, " +
	"which also has the history; then restore a copy of the history, such as one from another gateway")

// append appends the row of a video, or nothing if there are no counts. A typical row has 40 bytes, or 80 if there are
// final counts of all windows.
func (v *values) append(dst []byte) []byte {
	flags := byte(0)
	if v.live {
		flags |= rowRunning
	}
	for i := range v.finals {
		if v.finals[i] != (final{}) {
			flags |= 2 << i
		}
	}
	if flags == 0 {
		return dst
	}
	if v.rare != nil {
		flags |= rowRare
	}
	dst = append(dst, flags)
	if v.live {
		dst = binary.AppendVarint(binary.AppendVarint(dst, v.total), v.asOf)
		for _, r := range v.running {
			dst = r.append(dst)
		}
	}
	for i := range v.finals {
		if f := &v.finals[i]; flags&(2<<i) != 0 {
			dst = binary.AppendVarint(binary.AppendUvarint(f.append(dst), f.late), f.total)
		}
	}
	if v.rare != nil {
		for i := range likes.Windows {
			for _, n := range [...]uint64{v.rare.runningUnlikes[i], v.rare.runningLate[i], v.rare.finalUnlikes[i]} {
				dst = binary.AppendUvarint(dst, n)
			}
		}
	}
	return dst
}

func (r *running) append(dst []byte) []byte {
	dst = binary.AppendVarint(binary.AppendVarint(dst, r.start), r.end-r.start)
	return binary.AppendUvarint(dst, r.count)
}

// parseRow returns the values in a row. For an empty row, it returns zero values.
func parseRow(row []byte) (values, error) {
	v := values{}
	if len(row) == 0 {
		return v, nil
	}
	flags, r := row[0], kv.Reader{Rest: row[1:]}
	v.live = flags&rowRunning != 0
	if v.live {
		v.total, v.asOf = r.Signed(), r.Signed()
		for i := range v.running {
			v.running[i] = readRunning(&r)
		}
	}
	for i := range v.finals {
		if flags&(2<<i) != 0 {
			v.finals[i] = final{readRunning(&r), r.Unsigned(), r.Signed()}
		}
	}
	if flags&rowRare != 0 {
		v.rare = new(rare)
		for i := range likes.Windows {
			v.rare.runningUnlikes[i], v.rare.runningLate[i] = r.Unsigned(), r.Unsigned()
			v.rare.finalUnlikes[i] = r.Unsigned()
		}
	}
	if r.Bad || len(r.Rest) > 0 {
		return values{}, errRow
	}
	return v, nil
}

func readRunning(r *kv.Reader) running {
	start := r.Signed()
	return running{start, start + r.Signed(), r.Unsigned()}
}

package state

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math"

	"distributed-counter/likes"
	"distributed-counter/processor/window"
)

// Tags are the first byte of each key. See Layout in the package comment.
const (
	tagChangelog = 'c'
	tagChecked   = 'e'
	tagPosition  = 'p'
	tagRow       = 'r'
	TagVideo     = 'v'
)

// layoutVersion is the version of everything in a store, including its keys. versionWithoutEpoch
// is the previous version. The only difference is that the head has no leader epoch in the previous version.
const (
	layoutVersion       = 4
	versionWithoutEpoch = 3
)

func AppendVideoKey(dst []byte, id string) []byte {
	return append(append(dst, TagVideo), id...)
}

const rowPrefix = 1 + 8 // length of a block's key before the id

// AppendRowKey appends the key of a block of rows whose first row has the given
// id. With an empty id it appends the prefix of the keys of all blocks of the
// pane.
func AppendRowKey(dst []byte, p likes.Pane, id string) []byte {
	dst = append(dst, tagRow)
	dst = binary.BigEndian.AppendUint64(dst, uint64(p)^1<<63)
	return append(dst, id...)
}

// AfterPane appends the least key that is greater than all keys of the pane.
func AfterPane(dst []byte, p likes.Pane) []byte {
	if p == math.MaxInt64 {
		return append(dst, tagRow+1)
	}
	return AppendRowKey(dst, p+1, "")
}

// afterID appends the least possible key for a block of pane p that begins after the given id.
func afterID(dst []byte, p likes.Pane, id string) []byte {
	return append(AppendRowKey(dst, p, id), 0)
}

// ParseVideo parses the value of a video. A nil value means that the video was never
// published.
func ParseVideo(id string, value []byte) (window.Video, error) {
	if value == nil {
		return window.Video{}, nil
	}
	v, err := window.ParseVideo(value)
	if err != nil {
		return window.Video{}, fmt.Errorf("read video %q: %w: %w", id, ErrDamaged, err)
	}
	return v, nil
}

// AppendListed parses a video from its key and value, and appends it to
// the list. The list keeps no reference to the key or the value.
func AppendListed(list []window.Value, key, value []byte) ([]window.Value, error) {
	id := string(key[1:])
	v, err := ParseVideo(id, value)
	return append(list, window.Value{ID: id, Video: v}), err
}

func appendChangelog(dst []byte, offset int64, epoch int32) []byte {
	dst = binary.AppendUvarint(append(dst, layoutVersion), uint64(offset))
	return binary.AppendVarint(dst, int64(epoch))
}

func parseChangelog(value []byte) (offset int64, epoch int32, err error) {
	damaged := fmt.Errorf("parse changelog offset %x: %w", value, ErrDamaged)
	if len(value) == 0 {
		return 0, 0, damaged
	}
	version, rest := value[0], value[1:]
	if version != layoutVersion && version != versionWithoutEpoch {
		return 0, 0, &LayoutError{Version: version}
	}
	next, n := binary.Uvarint(rest)
	if n <= 0 || next > math.MaxInt64 {
		return 0, 0, damaged
	}
	rest = rest[n:]
	e := int64(window.NoEpoch)
	if version == layoutVersion {
		if e, n = binary.Varint(rest); n <= 0 || e < int64(window.NoEpoch) || e > math.MaxInt32 {
			return 0, 0, damaged
		}
		rest = rest[n:]
	}
	if len(rest) > 0 {
		return 0, 0, damaged
	}
	return int64(next), int32(e), nil
}

// ReadHead reads the head with the function get, which returns the value of a key or nil.
// It returns false if there is no head.
func ReadHead(get func(key []byte) ([]byte, error)) (Head, bool, error) {
	value, err := get([]byte{tagChangelog})
	if err != nil || value == nil {
		return Head{}, false, err
	}
	var h Head
	if h.Changelog, h.Epoch, err = parseChangelog(value); err != nil {
		if other := (*LayoutError)(nil); errors.As(err, &other) {
			value, _ = get([]byte{tagPosition}) // another layout need not have this key
			if pos, err := window.ParsePosition(value); err == nil {
				other.Position = &pos
			}
		}
		return Head{}, false, err
	}
	if value, err = get([]byte{tagPosition}); err != nil {
		return Head{}, false, err
	}
	if value != nil {
		if h.Position, err = window.ParsePosition(value); err != nil {
			return Head{}, false, fmt.Errorf("%w: %w", ErrDamaged, err)
		}
		h.HasPosition = true
	}
	if steps := h.Position.Imports.Steps; steps > 0 {
		if value, err = get([]byte{tagChecked}); err != nil {
			return Head{}, false, err
		}
		checked, _ := binary.Uvarint(value)
		h.Unchecked = checked != steps
	}
	return h, true, nil
}

// OldestPane returns the oldest pane in which a newly opened store may have rows.
// [WriteBatch.seal] needs that pane. A store that has a head may have rows of any pane,
// however old. A store without a head has no rows.
func OldestPane(head bool) likes.Pane {
	if head {
		return likes.Never
	}
	return noRows
}

package state

import (
	"bytes"

	"github.com/tidwall/btree"
)

// entry is a key and its value, adjacent in one allocation. Entries never
// change, so snapshots share them.
type entry struct {
	bytes  []byte
	keyLen int
}

func newEntry(key, value []byte) entry {
	b := make([]byte, len(key)+len(value))
	copy(b[copy(b, key):], value)
	return entry{b, len(key)}
}

// atKey returns an entry that has only a key, for searching the tree.
func atKey(key []byte) entry { return entry{key, len(key)} }

func (e entry) key() []byte   { return e.bytes[:e.keyLen] }
func (e entry) value() []byte { return e.bytes[e.keyLen:] }

// content is what a memory store holds: entries in the order of their keys. Taking
// a snapshot copies nothing; a node of the tree is copied when it is first changed
// afterwards. The original content is used only under a lock. A snapshot needs no
// lock, and may be read while the original changes.
type content struct{ tree *btree.BTreeG[entry] }

func newContent() content {
	less := func(a, b entry) bool { return bytes.Compare(a.key(), b.key()) < 0 }
	return content{btree.NewBTreeGOptions(less, btree.Options{NoLocks: true})}
}

func (c content) snapshot() content { return content{c.tree.Copy()} }

// get returns the value of a key, or nil if there is none.
func (c content) get(key []byte) []byte {
	e, ok := c.tree.Get(atKey(key))
	if !ok {
		return nil
	}
	return e.value()
}

// find is the method get with the signature that ReadHead needs.
func (c content) find(key []byte) ([]byte, error) { return c.get(key), nil }

// lastUpTo returns the last entry whose key is not greater than the given one.
func (c content) lastUpTo(key []byte) (last entry, ok bool) {
	c.tree.Descend(atKey(key), func(e entry) bool {
		last, ok = e, true
		return false
	})
	return last, ok
}

// apply makes the changes in order. It copies the keys and values that it stores.
func (c content) apply(changes []Change) {
	for _, change := range changes {
		switch change.kind {
		case recordPut:
			c.tree.Set(newEntry(change.Key, change.Value))
		case recordDelete:
			c.tree.Delete(atKey(change.Key))
		case recordDeleteRange:
			c.deleteRange(change.Key, change.Value)
		}
	}
}

// deleteRange deletes the keys in [from, to) one by one. They were also
// put one by one, so deleting them costs no more than putting them did.
func (c content) deleteRange(from, to []byte) {
	var covered []entry
	c.tree.Ascend(atKey(from), func(e entry) bool {
		if bytes.Compare(e.key(), to) >= 0 {
			return false
		}
		covered = append(covered, e)
		return true
	})
	for _, e := range covered {
		c.tree.Delete(e)
	}
}

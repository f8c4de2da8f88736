// Package bloom has a Bloom filter.
package bloom

// Filter remembers hashes in about a byte each, but it
// sometimes reports a hash that was never added.
type Filter struct{ bits []uint64 }

// maxFilter bounds the bytes of a filter. One that is sized by the number of offsets that have to be read could
// otherwise be huge: a compacted topic can span billions of offsets while holding only a few videos.
const maxFilter = 64 << 20

// New returns a filter for up to n hashes. Its rate of false positives is one in thirty, or higher if
// maxFilter leaves less than a byte for each hash.
func New(n int64) *Filter { return &Filter{make([]uint64, min(n, maxFilter)/8+1)} }

// probes calls the function 'use' with each of the three bits of the filter that stand for a hash,
// until that function returns false. probes reports whether all three calls returned true.
func (f *Filter) probes(hash uint64, use func(word *uint64, bit uint64) bool) bool {
	step := hash>>32 | 1
	for range 3 {
		if !use(&f.bits[hash%uint64(len(f.bits))], 1<<(hash>>58)) {
			return false
		}
		hash = (hash + step) * 0x9e3779b97f4a7c15
	}
	return true
}

// Add adds a hash.
func (f *Filter) Add(hash uint64) {
	f.probes(hash, func(word *uint64, bit uint64) bool { *word |= bit; return true })
}

// Has reports whether a hash has been added. It may also report true for a hash that was never added.
func (f *Filter) Has(hash uint64) bool {
	return f.probes(hash, func(word *uint64, bit uint64) bool { return *word&bit != 0 })
}

package likes

// Partition returns the partition that owns a video, in the repartition topic and
// in every topic of counts. The argument n is the number of partitions; it must not be 0. The
// result is murmur2 of the id, masked to 31 bits, modulo n. Kafka's default partitioner
// applies this formula to a record's key, so a client in any language can compute a
// video's partition.
func Partition(id []byte, n int) int {
	return int(murmur2(id)&0x7fffffff) % n
}

func murmur2(b []byte) uint32 {
	const (
		seed uint32 = 0x9747b28c
		m    uint32 = 0x5bd1e995
		r           = 24
	)
	h := seed ^ uint32(len(b))
	for ; len(b) >= 4; b = b[4:] {
		k := uint32(b[0]) | uint32(b[1])<<8 | uint32(b[2])<<16 | uint32(b[3])<<24
		k *= m
		k ^= k >> r
		k *= m
		h = h*m ^ k
	}
	switch len(b) {
	case 3:
		h ^= uint32(b[2]) << 16
		fallthrough
	case 2:
		h ^= uint32(b[1]) << 8
		fallthrough
	case 1:
		h ^= uint32(b[0])
		h *= m
	}
	h ^= h >> 13
	h *= m
	return h ^ h>>15
}

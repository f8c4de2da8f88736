package broker

import "errors"

// errFound ends a scan early.
var errFound = errors.New("found")

// trim cuts the deleted records off the first segment of a partition, and reports whether that is worth a rewrite.
//
// kfake removes a segment only when all its records are deleted, and reads the others whole at each start. An idle
// processor takes months to fill a segment, with two million batches.
func trim(r *replacement) (worth bool, err error) {
	first := r.old[0]
	r.rest, err = first.scan(0, func(b *batch, _ int64) error {
		if b.End() > r.partition.start {
			return errFound
		}
		return nil
	})
	if !errors.Is(err, errFound) {
		return false, err
	}
	return r.rest > first.size/2, nil // the rest is copied while likes wait
}

package pairs

// Removals holds what viewers have taken back, so that an import does not bring it back. The value is the time of the
// last unlike of a pair or, for an empty Video, of the viewer's last erasure, in Unix milliseconds.
type Removals map[Pair]int64

// Pair is a viewer and a video.
type Pair struct{ Viewer, Video string }

// Note takes an intent of any kind, and its time.
func (m Removals) Note(in Intent, at int64) {
	if p := (Pair{in.Viewer, in.Video}); in.Op == Unlike || in.Op == Erase || in.Op == Move {
		m[p] = max(m[p], at)
	}
}

// Cover reports whether a pair was taken back at its time or later.
func (m Removals) Cover(r Row) bool {
	unliked, wasUnliked := m[Pair{r.Viewer, r.Video}]
	erased, wasErased := m[Pair{Viewer: r.Viewer}]
	return wasUnliked && unliked >= r.At || wasErased && erased >= r.At
}

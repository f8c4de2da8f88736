package pairfile

import "distributed-counter/counter/internal/table"

const (
	watchedVideos = 1000
	// convincingRepeats is how often videos must repeat their numbers until that is no chance.
	convincingRepeats = 10
)

// perVideo notices a column that describes the video and not the row. A file of single likes that was joined with the
// table of videos has such columns: every like of a video carries the same total, or the same duration.
type perVideo struct {
	videos map[string]*repeatedNumber
	varies bool
}

type repeatedNumber struct{ value, rows int64 }

func (p *perVideo) see(video []byte, cell table.Cell) {
	first := p.videos[string(video)]
	if p.varies || first == nil && len(p.videos) == watchedVideos || cell.Null() {
		return
	}
	n, err := cell.Number()
	switch {
	case err != nil, first != nil && first.value != n.Value:
		p.varies = true
	case first != nil:
		first.rows++
	case p.videos == nil:
		p.videos = map[string]*repeatedNumber{string(video): {n.Value, 1}}
	default:
		p.videos[string(video)] = &repeatedNumber{n.Value, 1}
	}
}

// constant reports whether each video keeps its number. A few rows prove that only if the number counts them.
func (p *perVideo) constant() bool {
	var repeats int64
	countsRows := true
	for _, v := range p.videos {
		if v.value > 1 { // daily counts often stay at 0 or 1
			repeats += v.rows - 1
		}
		countsRows = countsRows && v.value == v.rows
	}
	return !p.varies && (repeats >= convincingRepeats || repeats > 0 && countsRows)
}

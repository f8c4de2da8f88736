package pairfile

import "distributed-counter/counter/internal/table"

const (
	watchedVideos = 1000 // bounds the memory for each column
	// convincingRepeats is how many rows must repeat their video's number before chance is ruled out.
	convincingRepeats = 10
)

// perVideo notices a column that describes the video and not the row. A file of single likes that was joined with the
// table of videos has such columns: every like of a video carries the same total, or the same duration. Such a column
// must not be suspected of holding daily counts.
type perVideo struct {
	videos map[string]*repeatedNumber
	varies bool // some video has two different numbers, or a cell is not a number
}

// repeatedNumber is the number in a video's first row, and how many of the video's rows have it.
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

// constant reports whether each video has the same number in all its rows, and not by chance. That takes many repeats,
// unless each number equals the number of its video's rows, as a total does: three rows of cat that all say 3.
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

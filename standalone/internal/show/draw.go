package show

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"distributed-counter/internal/terminal"
	"distributed-counter/likes"
)

// Draw returns the lines of the table at the given time. The table, including its row of headings, fits
// into the given width and height. Videos with the most likes in the longest window come
// first.
func (b *board) Draw(width, height int, now time.Time) []string {
	rows := b.rows(now, max(0, height-1))
	columns := []column{{head: b.length(0)}, {head: b.length(1)}, {head: b.length(2)}, {head: "total"},
		{head: "likes/s"}}
	for i := range columns {
		columns[i].width = len(columns[i].head)
		for _, r := range rows {
			columns[i].width = max(columns[i].width, len(r.cells[i]))
		}
	}
	name, shown := layout(columns, width)
	var head strings.Builder
	head.WriteString(terminal.Fit("video", name))
	for _, i := range shown {
		head.WriteString("  " + terminal.Right(columns[i].head, columns[i].width))
	}
	lines := []string{terminal.Fit(head.String(), min(width, terminal.Width(head.String())))}
	for _, r := range rows {
		var line strings.Builder
		line.WriteString(terminal.Fit(b.name(r.id, name), name))
		for _, i := range shown {
			line.WriteString("  " + terminal.Right(r.cells[i], columns[i].width))
		}
		lines = append(lines, terminal.Fit(line.String(), min(width, terminal.Width(line.String()))))
	}
	return lines[:min(len(lines), max(0, height))]
}

// length returns the length of a window in minutes, such as 5'. In a demo the length may
// not be a whole number of minutes. Then it is formatted as a duration, such as 2s.
func (b *board) length(window int) string {
	length := time.Duration(likes.Windows[window].Panes) * time.Minute
	for _, v := range b.videos {
		length = v.Windows[window].End.Sub(v.Windows[window].Start)
		break // the length is the same for all videos
	}
	if length%time.Minute != 0 {
		return length.String()
	}
	return strconv.Itoa(int(length/time.Minute)) + "'"
}

type column struct {
	head  string
	width int
}

// The smallest and the largest width of the column that shows the names of the videos.
const (
	minName = 10 // if the names would be narrower than this, a column of numbers is left out
	maxName = 40
)

// layout returns the width of the names, and the columns of numbers to show. If the
// names get too little room, it leaves out columns: first the likes per second,
// then the 5-minute, 10-minute and 1-minute counts, in that order.
func layout(columns []column, width int) (name int, shown []int) {
	shown = []int{0, 1, 2, 3, 4}
	for _, spare := range []int{4, 1, 2, 0, -1} {
		name = width
		for _, i := range shown {
			name -= columns[i].width + 2
		}
		if name >= minName || spare < 0 {
			break
		}
		shown = slices.DeleteFunc(shown, func(i int) bool { return i == spare })
	}
	return min(max(name, 1), maxName), shown
}

type row struct {
	id    likes.VideoID
	cells [len(likes.Windows) + 2]string // one for each column of numbers
}

// rows returns the rows of the table, beginning with the most liked video. The second
// argument is the maximum number of rows.
func (b *board) rows(now time.Time, most int) []row {
	longest := len(likes.Windows) - 1
	all := slices.SortedFunc(maps.Values(b.videos), func(x, y *video) int {
		return cmp.Or(
			cmp.Compare(y.count(longest, now), x.count(longest, now)),
			cmp.Compare(y.Total, x.Total),
			cmp.Compare(x.Video, y.Video))
	})
	rows := make([]row, 0, most)
	for _, v := range all[:min(most, len(all))] {
		r := row{id: v.Video}
		for i := range likes.Windows {
			r.cells[i] = terminal.Number(v.count(i, now))
		}
		r.cells[len(likes.Windows)] = terminal.Number(uint64(max(0, v.Total)))
		r.cells[len(likes.Windows)+1] = perSecond(v.speed.perSecond(now))
		rows = append(rows, r)
	}
	return rows
}

func perSecond(rate float64) string {
	if rate >= 100 {
		return terminal.Number(uint64(rate))
	}
	return strconv.FormatFloat(rate, 'f', 1, 64)
}

// name returns a video's id, followed by its title if it has one and there is
// room. The id is shortened if a title follows.
func (b *board) name(id likes.VideoID, width int) string {
	const shortID, shortTitle = 9, 8
	text := terminal.Plain(string(id))
	title, ok := b.titles[id]
	begin := min(shortID, terminal.Width(text))
	if !ok || begin+2+min(shortTitle, terminal.Width(title)) > width {
		return text
	}
	return terminal.Fit(text, begin) + "  " + terminal.Plain(title)
}

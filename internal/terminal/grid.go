package terminal

import (
	"slices"
	"strings"
)

// Column is a column of a [Grid].
type Column struct {
	Name  string
	Right bool // the cells are aligned to the right, as numbers should be
	// Spare is above 0 for a column that may be left out if the screen is too
	// narrow. The column with the greatest Spare is left out first.
	Spare int
	// Cut allows the column to be narrower than its texts. The ends of the texts
	// are then cut off. At most one column may set Cut.
	Cut bool
}

// Cell is a text in a [Grid].
type Cell struct {
	Text  string
	Color Color
}

// Grid is a table: rows of cells under a header row.
// On a narrow screen, go-pretty's table cuts numbers instead of leaving columns out: 1234567 becomes "1234 ~".
type Grid struct {
	Columns []Column
	Rows    [][]Cell
}

// Add adds a row of plain cells.
func (g *Grid) Add(texts ...string) {
	row := make([]Cell, len(texts))
	for i, text := range texts {
		row[i] = Cell{Text: text}
	}
	g.Rows = append(g.Rows, row)
}

const (
	columnGap = 2
	minCut    = 12 // the least width of a column with Cut
)

// Lines returns the grid as lines, the header row first.
func (g *Grid) Lines(s Screen) []string {
	widths := make([]int, len(g.Columns))
	for i, c := range g.Columns {
		widths[i] = Width(c.Name)
		for _, row := range g.Rows {
			widths[i] = max(widths[i], Width(Plain(row[i].Text)))
		}
	}
	shown := g.layout(widths, s.Columns-1)
	head := make([]Cell, len(g.Columns))
	for i, c := range g.Columns {
		head[i] = Cell{c.Name, Dim}
	}
	lines := make([]string, 0, 1+len(g.Rows))
	for _, row := range append([][]Cell{head}, g.Rows...) {
		var line strings.Builder
		for n, i := range shown {
			text := Fit(Plain(row[i].Text), widths[i])
			if g.Columns[i].Right {
				text = Right(strings.TrimRight(text, " "), widths[i])
			}
			if n == len(shown)-1 {
				text = strings.TrimRight(text, " ")
			} else {
				text += strings.Repeat(" ", columnGap)
			}
			line.WriteString(s.Paint(row[i].Color, text))
		}
		lines = append(lines, strings.TrimRight(line.String(), " "))
	}
	return lines
}

// layout returns the indexes of the columns that fit into the given width. If
// necessary, it narrows the column that has Cut set, and stores the new width in the argument widths.
func (g *Grid) layout(widths []int, width int) []int {
	var shown []int
	cut := -1
	for i, c := range g.Columns {
		shown = append(shown, i)
		if c.Cut {
			cut = i
		}
	}
	for {
		over := -columnGap - width
		for _, i := range shown {
			over += widths[i] + columnGap
		}
		if over <= 0 {
			return shown
		}
		if cut >= 0 && widths[cut]-over >= minCut {
			widths[cut] -= over
			return shown
		}
		spare := slices.MaxFunc(shown, func(a, b int) int { return g.Columns[a].Spare - g.Columns[b].Spare })
		if g.Columns[spare].Spare == 0 {
			return shown // even the required columns do not fit, so the terminal will wrap the lines
		}
		shown = slices.DeleteFunc(shown, func(i int) bool { return i == spare })
	}
}

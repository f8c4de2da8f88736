package chart

import (
	"fmt"
	"html"
	"math"
	"slices"
	"strings"
)

// The edges of a plot's area, in pixels.
const (
	plotLeft   = 56
	plotRight  = width - 28
	plotTop    = 48
	plotBottom = 248
)

const plotStyle = style + `.grid{stroke:#8c959f;opacity:.35}.x{text-anchor:middle}.y{text-anchor:end}` +
	`polyline{fill:none;stroke-width:2;stroke:#8c959f}.ours polyline{stroke:#cf222e}.dashed{stroke-dasharray:5 4}` +
	`@media(prefers-color-scheme:dark){.ours polyline{stroke:#ff7b72}}`

// Plot shows curves on two logarithmic axes.
type Plot struct {
	Title  string    // with the unit of Y
	XLabel string    // the unit of X
	XTicks []float64 // at least two different ones
	Curves []Curve
}

// Curve is one measure of one system.
type Curve struct {
	Label  string
	Ours   bool
	Dashed bool
	Points []Point
}

// Point is one result. Both values must be positive.
type Point struct{ X, Y float64 }

// axis maps the values from low to high to the pixels from first to last.
type axis struct{ low, high, first, last float64 }

func (a axis) pixel(value float64) float64 {
	return a.first + (a.last-a.first)*math.Log(value/a.low)/math.Log(a.high/a.low)
}

// Save writes the plot as SVG, unless the file's name is empty.
func (p Plot) Save(file string) error { return save(file, p.svg()) }

// axes returns axes that hold all points. That of Y begins and ends at a power of ten.
func (p Plot) axes() (x, y axis) {
	x = axis{slices.Min(p.XTicks), slices.Max(p.XTicks), plotLeft, plotRight}
	y = axis{math.Inf(1), 0, plotBottom, plotTop}
	for _, c := range p.Curves {
		for _, point := range c.Points {
			x.low = min(x.low, point.X)
			x.high = max(x.high, point.X)
			decade := math.Pow(10, math.Floor(math.Log10(point.Y)))
			y.low = min(y.low, decade)
			y.high = max(y.high, 10*decade)
		}
	}
	return x, y
}

func (p Plot) svg() string {
	var b strings.Builder
	text := func(class string, x, y float64, s string) {
		fmt.Fprintf(&b, `<text class="%s" x="%.0f" y="%.0f">%s</text>`+"\n", class, x, y, html.EscapeString(s))
	}
	x, y := p.axes()
	text("title", 12, lineHeight+6, p.Title)
	for tick := y.low; tick <= y.high; tick *= 10 {
		fmt.Fprintf(&b, `<path class="grid" d="M%d %.0fH%d"/>`, plotLeft, y.pixel(tick), plotRight)
		text("y", plotLeft-8, y.pixel(tick)+4, fmt.Sprint(tick))
	}
	for _, tick := range p.XTicks {
		fmt.Fprintf(&b, `<path class="grid" d="M%.0f %dV%d"/>`, x.pixel(tick), plotTop, plotBottom)
		text("x", x.pixel(tick), plotBottom+18, fmt.Sprint(tick))
	}
	text("x", (plotLeft+plotRight)/2, plotBottom+38, p.XLabel)

	const legendTop = plotBottom + 3*lineHeight
	for i, c := range p.Curves {
		legend := Point{float64(12 + i%2*width/2), float64(legendTop + i/2*lineHeight)}
		b.WriteString(c.svg(x, y, legend))
		text("legend", legend.X+30, legend.Y+4, c.Label)
	}
	return document(legendTop+(len(p.Curves)+1)/2*lineHeight, plotStyle, b.String())
}

// svg draws the curve, and a sample of its line at the given pixel of the legend.
func (c Curve) svg(x, y axis, legend Point) string {
	class := "other"
	if c.Ours {
		class = "ours"
	}
	if c.Dashed {
		class += " dashed"
	}
	var line, dots strings.Builder
	for _, p := range c.Points {
		fmt.Fprintf(&line, "%.0f,%.0f ", x.pixel(p.X), y.pixel(p.Y))
		fmt.Fprintf(&dots, `<circle cx="%.0f" cy="%.0f" r="3"/>`, x.pixel(p.X), y.pixel(p.Y))
	}
	return fmt.Sprintf(`<g class="%s"><polyline points="%s"/>%s<polyline points="%.0f,%.0f %.0f,%.0f"/></g>`,
		class, line.String(), dots.String(), legend.X, legend.Y, legend.X+23, legend.Y)
}

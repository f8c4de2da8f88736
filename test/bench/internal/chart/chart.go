// Package chart draws the charts of docs/reference/performance.md.
package chart

import (
	"fmt"
	"html"
	"os"
	"strings"
)

// The chart's measures, in pixels. It is narrow, so that its text stays readable on a phone.
const (
	width      = 440
	barLeft    = 116
	longestBar = 260
	lineHeight = 22
)

const style = `text{font:13px system-ui,sans-serif;fill:#1f2328}.title{font-weight:600}` +
	`.back{fill:#fff}.other{fill:#8c959f}.ours{fill:#cf222e}` +
	`@media(prefers-color-scheme:dark){text{fill:#e6edf3}.back{fill:#0d1117}.ours{fill:#ff7b72}}`

// Chart is a column of panels. Each has its own scale, since their units may differ.
type Chart []Panel

// Panel compares systems by one measure.
type Panel struct {
	Title string // with the unit
	Bars  []Bar
}

// Bar is the result of one system.
type Bar struct {
	Label string
	Ours  bool
	Value float64
}

// Save writes the chart as SVG, unless the file's name is empty.
func (c Chart) Save(file string) error { return save(file, c.svg()) }

func save(file, svg string) error {
	if file == "" {
		return nil
	}
	return os.WriteFile(file, []byte(svg), 0o644) //nolint:gosec // a picture for everyone to read
}

func (c Chart) svg() string {
	var b strings.Builder
	y := 0
	for _, p := range c {
		y += lineHeight + 6
		fmt.Fprintf(&b, `<text class="title" x="12" y="%d">%s</text>`+"\n", y, html.EscapeString(p.Title))
		most := 0.0
		for _, bar := range p.Bars {
			most = max(most, bar.Value)
		}
		for _, bar := range p.Bars {
			y += lineHeight
			b.WriteString(bar.svg(y, most))
		}
	}
	return document(y+lineHeight-6, style, b.String())
}

func document(height int, css, body string) string {
	return fmt.Sprintf(`<svg xmlns="http://www.w3.org/2000/svg" width="%d" height="%d" viewBox="0 0 %[1]d %[2]d">`+
		"\n<style>%s</style>\n"+`<rect class="back" width="%[1]d" height="%[2]d"/>`+"\n%[4]s</svg>\n",
		width, height, css, body)
}

func (b Bar) svg(y int, most float64) string {
	class, length, decimals := "other", 0.0, 0
	if b.Ours {
		class = "ours"
	}
	if most > 0 {
		length = longestBar * b.Value / most
	}
	if most < 20 {
		decimals = 1
	}
	return fmt.Sprintf(`<text x="12" y="%d">%s</text><rect class="%s" x="%d" y="%d" width="%.0f" height="14"/>`+
		`<text x="%.0f" y="%d">%.*f</text>`+"\n",
		y, html.EscapeString(b.Label), class, barLeft, y-12, length, barLeft+length+6, y, decimals, b.Value)
}

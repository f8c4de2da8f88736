package main

import (
	"bytes"
	"encoding/json"
	"strings"
)

// dashboard is a page of Grafana.
type dashboard struct {
	uid, title, text string
	last             string // the time range that is shown by default, such as "1h"
	rows             []row
}

// row is a row of panels. If its heading is empty, no heading is shown above the row.
type row struct {
	heading string
	height  int
	panels  []panel
}

// panel is a chart, a number or a text.
type panel struct {
	title string
	kind  kind
	width int    // the widths of a row's panels add up to 24
	unit  string // Grafana's name for the unit, such as "s" or "bytes"
	text  string // what the panel shows, which values are normal, and what to do about other values
	lines []line

	// The fields warn and alarm are thresholds. Normally, a value >= warn is orange, and a value >= alarm is red.
	// If warn > alarm > 0, lower values are worse: a value < warn is orange, and a value < alarm is red.
	// A threshold of 0 is ignored.
	warn, alarm float64
	empty       string // replaces "No data" in panels for which having no data is normal
	last        string // the panel's own time range; if empty, the dashboard's range is used
}

// line is a query of a panel. Its name may contain labels of the results, such as
// {{instance}}. If color is empty, Grafana chooses a color for each result.
type line struct{ name, color, query string }

// kind is the type of a panel.
type kind int

const (
	lineChart kind = iota
	areaChart      // lines on top of each other
	hourChart      // a bar for each hour
	number         // the newest value
	numbers        // the newest values of all lines, side by side
	markdown       // the panel's text itself
)

type object = map[string]any

// source is the data source that is chosen at the top of the page.
var source = object{"type": "prometheus", "uid": "${source}"}

// encode returns the dashboard as Grafana reads it.
func (d dashboard) encode() ([]byte, error) {
	var panels []object
	y := 0
	add := func(p object, x, width, height int) {
		p["id"], p["gridPos"] = len(panels)+1, object{"x": x, "y": y, "w": width, "h": height}
		panels = append(panels, p)
	}
	for _, r := range d.rows {
		if r.heading != "" {
			add(object{"type": "row", "title": r.heading, "collapsed": false, "panels": []object{}}, 0, 24, 1)
			y++
		}
		x := 0
		for _, p := range r.panels {
			add(p.encode(), x, p.width, r.height)
			x += p.width
		}
		y += r.height
	}
	var text bytes.Buffer
	to := json.NewEncoder(&text)
	to.SetEscapeHTML(false)
	to.SetIndent("", " ")
	err := to.Encode(object{
		"uid": d.uid, "title": d.title, "description": d.text, "tags": []string{"likes"}, "schemaVersion": 39,
		"time": object{"from": "now-" + d.last, "to": "now"}, "refresh": "15s",
		"graphTooltip": 1, // one crosshair in all panels
		"links":        []object{{"type": "dashboards", "title": "Likes", "tags": []string{"likes"}}},
		"templating": object{"list": []object{
			{"type": "datasource", "name": "source", "label": "Prometheus", "query": "prometheus"},
			// This filter selects one fleet if Prometheus has the metrics of several.
			{"type": "adhoc", "name": "only", "label": "Only", "datasource": source},
		}},
		"panels": panels,
	})
	return text.Bytes(), err
}

func (p panel) encode() object {
	if p.kind == markdown {
		return object{"type": "text", "title": p.title, "options": object{"mode": "markdown", "content": p.text}}
	}
	var targets []object
	overrides := []object{}
	for i, l := range p.lines {
		target := object{"refId": string(rune('A' + i)), "expr": l.query, "legendFormat": l.name}
		if p.kind == number || p.kind == numbers {
			target["instant"] = true
		}
		targets = append(targets, target)
		if l.color != "" {
			of := object{"id": "byFrameRefID", "options": target["refId"]}
			overrides = append(overrides, object{"matcher": of, "properties": p.look(i)})
		}
	}
	defaults := object{"unit": p.unit, "min": 0, "thresholds": object{"mode": "absolute", "steps": p.steps()}}
	if p.unit == "locale" {
		defaults["decimals"] = 0 // show whole numbers, although Prometheus's estimates of counts have fractions
	}
	if p.empty != "" {
		defaults["noValue"] = p.empty
	}
	encoded := object{"title": p.title, "description": p.text, "datasource": source, "targets": targets,
		"fieldConfig": object{"defaults": defaults, "overrides": overrides}}
	if p.last != "" {
		encoded["timeFrom"] = p.last
	}
	switch p.kind {
	case number, numbers:
		encoded["type"], encoded["options"] = "stat", p.number()
		defaults["color"] = object{"mode": "thresholds"}
	case hourChart:
		encoded["interval"] = "1h"
		fallthrough
	default:
		encoded["type"], encoded["options"] = "timeseries", object{
			"legend": object{
				"displayMode": "list", "placement": "bottom", "showLegend": len(p.lines) > 1 || p.lines[0].name != "",
			},
			"tooltip": object{"mode": "multi", "sort": "desc"},
		}
		defaults["color"] = object{"mode": "palette-classic"}
		defaults["custom"] = p.style()
	}
	return encoded
}

// steps returns the color of each range of values, the lowest range first. Normal
// values have no color, so that abnormal values stand out.
func (p panel) steps() []object {
	colors, bounds := []string{"transparent", "orange", "red"}, []float64{p.warn, p.alarm}
	if p.warn > p.alarm && p.alarm > 0 {
		colors, bounds = []string{"red", "orange", "transparent"}, []float64{p.alarm, p.warn}
	}
	steps := []object{{"color": colors[0], "value": nil}}
	for i, b := range bounds {
		if b > 0 {
			steps = append(steps, object{"color": colors[i+1], "value": b})
		}
	}
	return steps
}

func (p panel) number() object {
	options := object{"colorMode": "background", "graphMode": "none", "textMode": "value",
		"reduceOptions": object{"calcs": []string{"lastNotNull"}}}
	if p.kind == numbers {
		options["textMode"], options["orientation"] = "value_and_name", "vertical" // puts the numbers side by side
		options["text"] = object{"titleSize": 13, "valueSize": 32}
	}
	return options
}

// look returns Grafana's display properties for line i, such as its color.
// In a line chart, the area under the first line is filled, so that this line
// stays visible when other lines cover it.
func (p panel) look(i int) []object {
	mode := "fixed"
	if strings.Contains(p.lines[i].name, "{{") {
		mode = "shades" // the query may have several results, and each gets its own shade
	}
	look := []object{{"id": "color", "value": object{"mode": mode, "fixedColor": p.lines[i].color}}}
	if i == 0 && p.kind == lineChart {
		look = append(look, object{"id": "custom.fillOpacity", "value": 20})
	}
	return look
}

func (p panel) style() object {
	style := object{"lineWidth": 1.5, "showPoints": "never", "gradientMode": "opacity"}
	switch p.kind {
	case areaChart:
		style["fillOpacity"], style["stacking"] = 25, object{"mode": "normal", "group": "A"}
	case hourChart:
		style["drawStyle"], style["barAlignment"], style["fillOpacity"] = "bars", 1, 60
	}
	if p.alarm > 0 {
		style["thresholdsStyle"] = object{"mode": "dashed"}
	}
	if p.unit == "percentunit" {
		style["axisSoftMax"] = 1
	}
	return style
}

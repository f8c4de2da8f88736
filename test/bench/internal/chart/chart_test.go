package chart

import (
	"encoding/xml"
	"slices"
	"testing"
)

func TestEachPanelHasItsOwnScale(t *testing.T) {
	c := Chart{
		{"likes", []Bar{{"a", true, 500}, {"b & c", false, 125}}},
		{"% <of> a core", []Bar{{"a", true, 0.4}, {"b", false, 0.8}}},
		{"nothing", []Bar{{"a", true, 0}}},
	}
	type rect struct {
		Class string `xml:"class,attr"`
		Width int    `xml:"width,attr"`
	}
	var svg struct {
		Texts []string `xml:"text"`
		Rects []rect   `xml:"rect"`
	}
	if err := xml.Unmarshal([]byte(c.svg()), &svg); err != nil {
		t.Fatal(err)
	}
	texts := []string{
		"likes", "a", "500", "b & c", "125", "% <of> a core", "a", "0.4", "b", "0.8", "nothing", "a", "0.0",
	}
	if !slices.Equal(svg.Texts, texts) {
		t.Errorf("got the texts %q, want %q", svg.Texts, texts)
	}
	bars := []rect{
		{"ours", longestBar}, {"other", longestBar / 4}, {"ours", longestBar / 2}, {"other", longestBar}, {"ours", 0},
	}
	if !slices.Equal(svg.Rects[1:], bars) {
		t.Errorf("got the bars %v, want %v", svg.Rects[1:], bars)
	}
}

func TestPlotIsLogarithmic(t *testing.T) {
	p := Plot{XTicks: []float64{2, 200}, Curves: []Curve{{Label: "a & b", Points: []Point{{2, 10}, {20, 100}}}}}
	type dot struct {
		X int `xml:"cx,attr"`
		Y int `xml:"cy,attr"`
	}
	var svg struct {
		Dots []dot `xml:"g>circle"`
	}
	if err := xml.Unmarshal([]byte(p.svg()), &svg); err != nil {
		t.Fatal(err)
	}
	want := []dot{{plotLeft, plotBottom}, {(plotLeft + plotRight) / 2, (plotTop + plotBottom) / 2}}
	if !slices.Equal(svg.Dots, want) {
		t.Errorf("got the dots %v, want %v", svg.Dots, want)
	}
}

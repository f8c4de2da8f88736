package server_test

import (
	"encoding/xml"
	"net/http"
	"strings"
	"testing"
	"time"
)

// A badge shows the total, and may be cached for ten seconds. It never contains
// the video id, because an id could contain markup.
func TestBadge(t *testing.T) {
	inWorld(t, func(w *world) {
		w.create()
		g := w.gateway(nil)
		defer g.stop()
		w.running("cat", 5, 1_234_567)
		w.running(`<script>alert("&")</script>`, 1, 1)
		time.Sleep(time.Second)
		for _, tc := range []struct {
			segment, name, text string
			status              int
		}{
			{"cat", "1,234,567 likes", "1,234,567", 200},
			{"%3Cscript%3Ealert(%22&%22)%3C%2Fscript%3E", "1 like", "1", 200},
			{"never-liked", "0 likes", "0", 200},
			{"%00", "", "", 400},
		} {
			resp, body := g.get("GET", "/videos/"+tc.segment+"/badge.svg")
			if resp.StatusCode != tc.status {
				t.Errorf("%s: got %d %s, want %d", tc.segment, resp.StatusCode, body, tc.status)
			}
			if tc.status != 200 {
				continue
			}
			var svg struct {
				Name string `xml:"aria-label,attr"`
				Text string `xml:"g>text"`
			}
			if err := xml.Unmarshal([]byte(body), &svg); err != nil || svg.Name != tc.name || svg.Text != tc.text || strings.Contains(body, "script") {
				t.Errorf("%s: got %s with error %v, want a picture of %s", tc.segment, body, err, tc.name)
			}
			if h := resp.Header; h.Get("Content-Type") != "image/svg+xml" || h.Get("Cache-Control") != "public, max-age=10" {
				t.Errorf("%s: got %v, want SVG that may be cached for ten seconds", tc.segment, h)
			}
			if again, _ := g.get("GET", "/videos/"+tc.segment+"/badge.svg", "If-None-Match", resp.Header.Get("ETag")); again.StatusCode != http.StatusNotModified {
				t.Errorf("%s with If-None-Match: got %d, want 304", tc.segment, again.StatusCode)
			}
		}
	})
}

// While counts are stale, the badge is gray with a hollow heart, and its text states how old the total is.
func TestStaleBadge(t *testing.T) {
	inWorld(t, func(w *world) {
		w.create()
		g := w.gateway(nil)
		defer g.stop()
		w.running("cat", 5, 1_234_567)
		time.Sleep(time.Second)
		_, fresh := g.get("GET", "/videos/cat/badge.svg")
		last := time.Now().UTC().Format("2006-01-02 15:04 UTC")
		w.cut(true)
		w.cluster.Close()
		time.Sleep(10 * time.Minute)
		_, stale := g.get("GET", "/videos/cat/badge.svg")
		const hollow, gray = `fill="none" stroke="#fff"`, `fill="#59636e"`
		if strings.Contains(fresh, hollow) || strings.Contains(fresh, gray) || strings.Contains(fresh, "as of") {
			t.Errorf("fresh: got %s, want a filled heart on red", fresh)
		}
		name := "1,234,567 likes as of " + last
		if !strings.Contains(stale, hollow) || !strings.Contains(stale, gray) ||
			!strings.Contains(stale, `aria-label="`+name+`"`) || !strings.Contains(stale, "<title>"+name+"</title>") {
			t.Errorf("without Kafka: got %s, want a hollow heart on gray, and the text %q", stale, name)
		}
	})
}

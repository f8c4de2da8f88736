// Package catalog holds the API's list of videos: it reads the list from a file, checks it, and serves it in pages.
package catalog

import (
	"cmp"
	"fmt"
	"log/slog"
	"net/url"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"distributed-counter/likes"
)

// Video is an entry of the list of videos. Videos that are not in the list can be liked too.
type Video struct {
	ID    likes.VideoID `json:"unique_identifier"`
	Title string        `json:"title"` // is served as one line of up to 1,000 characters, or as the id if it is blank

	// Thumbnail and Link are optional. Each is an http or https URL, or a path that begins with a single slash,
	// of at most 2,048 bytes.
	Thumbnail string `json:"thumbnail,omitempty"`
	Link      string `json:"link,omitempty"`
}

// Bounds of a list of videos.
const (
	maxVideos = 1_000_000
	maxTitle  = 1000 // characters, so that all scripts have the same room
	maxURL    = 2048 // bytes
)

// Catalog is a checked list of 1 to 1,000,000 videos with unique ids. A video takes about 30 bytes more than its
// text. A Catalog never changes, and is safe for concurrent use.
type Catalog struct {
	entries []entry // in the order of the list
	byID    []int32 // indexes of entries, sorted by id
}

// entry holds the fields of a [Video], separated by NUL, which no field contains.
type entry string

func (e entry) id() string {
	id, _, _ := strings.Cut(string(e), "\x00")
	return id
}

func (e entry) video() (v Video) {
	id, rest, _ := strings.Cut(string(e), "\x00")
	v.ID = likes.VideoID(id)
	v.Title, rest, _ = strings.Cut(rest, "\x00")
	v.Title = cmp.Or(v.Title, id)
	v.Thumbnail, v.Link, _ = strings.Cut(rest, "\x00")
	return v
}

// New checks a list of videos, and returns it as a Catalog.
func New(videos []Video) (*Catalog, error) {
	c := &Catalog{}
	name := func(i int) string { return fmt.Sprint("video ", i+1) }
	for i, v := range videos {
		if err := c.add(v); err != nil {
			return nil, fmt.Errorf("%s: %w", name(i), err)
		}
	}
	return c, c.index(name)
}

// BuiltIn returns the list that is served without a file. The ids are fixed.
func BuiltIn() *Catalog {
	c, _ := New([]Video{ // the list is valid
		{ID: "93f98662-8907-4f43-bb4c-280501481046", Title: "Stream processing made simple"},
		{ID: "69e7266c-753e-4ed3-b7fc-9035133a293f", Title: "Faust rocks"},
		{ID: "00000000-0000-4000-8000-000000000001", Title: "How to create distributed counter"},
	})
	return c
}

// Len returns the number of videos.
func (c *Catalog) Len() int { return len(c.entries) }

// warnOfMemory warns if the list leaves so little of Go's memory limit that garbage is collected almost all the time.
func (c *Catalog) warnOfMemory(log *slog.Logger, limit int64) {
	const bytesPerVideo, spareMiB = 30, 64
	var size int64
	for _, e := range c.entries {
		size += int64(len(e)) + bytesPerVideo
	}
	if size > limit/4*3 {
		log.Warn("the list of videos fills the memory limit, which makes every like slow",
			"list_mib", size>>20, "limit_mib", limit>>20, "remedy", fmt.Sprintf("shorten the list, or restart the API "+
				"with GOMEMLIMIT=%dMiB and enough memory: see docs/reference/page.md#a-long-list", 2*size>>20+spareMiB))
	}
}

// First returns the first n videos, or all if there are fewer.
func (c *Catalog) First(n int) []Video {
	videos := make([]Video, min(n, c.Len()))
	for i := range videos {
		videos[i] = c.entries[i].video()
	}
	return videos
}

// add checks a video and appends it.
func (c *Catalog) add(v Video) error {
	if c.Len() == maxVideos {
		return fmt.Errorf("a list has at most %d videos; those that it leaves out can be liked too", maxVideos)
	}
	err := cmp.Or(likes.CheckAddressableID([]byte(v.ID)), checkURL("thumbnail", v.Thumbnail), checkURL("link", v.Link))
	if err == nil {
		c.entries = append(c.entries, entry(string(v.ID)+"\x00"+plainTitle(v.Title)+"\x00"+v.Thumbnail+"\x00"+v.Link))
	}
	return err
}

// index completes a catalog after the last add. In its errors, name(i) stands for the video at index i.
func (c *Catalog) index(name func(i int) string) error {
	if c.Len() == 0 {
		return fmt.Errorf("0 videos: expected 1 to %d", maxVideos)
	}
	c.byID = make([]int32, c.Len())
	for i := range c.byID {
		c.byID[i] = int32(i)
	}
	// Entries sort by id, since NUL sorts before all bytes of an id.
	slices.SortFunc(c.byID, func(a, b int32) int { return strings.Compare(string(c.entries[a]), string(c.entries[b])) })
	for i := 1; i < len(c.byID); i++ {
		a, b := int(c.byID[i-1]), int(c.byID[i])
		if id := c.entries[a].id(); id == c.entries[b].id() {
			return fmt.Errorf("%s has the id of %s: %q", name(max(a, b)), name(min(a, b)), id)
		}
	}
	return nil
}

// find returns the entries with the given ids, each once, in the order of the list.
func (c *Catalog) find(ids []string) []entry {
	var indexes []int32
	compare := func(i int32, id string) int { return strings.Compare(c.entries[i].id(), id) }
	for _, id := range ids {
		if at, ok := slices.BinarySearchFunc(c.byID, id, compare); ok {
			indexes = append(indexes, c.byID[at])
		}
	}
	slices.Sort(indexes)
	var found []entry
	for _, i := range slices.Compact(indexes) {
		found = append(found, c.entries[i])
	}
	return found
}

// plainTitle returns a title as one line of at most maxTitle characters, or "" if it is blank. Users write titles, so
// none may spoil the list.
func plainTitle(title string) string {
	title = strings.Map(func(r rune) rune {
		if unicode.IsControl(r) {
			return ' '
		}
		return r
	}, title)
	switch {
	case strings.TrimSpace(title) == "":
		return ""
	case utf8.RuneCountInString(title) > maxTitle:
		return string([]rune(title)[:maxTitle-1]) + "…"
	}
	return title
}

// checkURL returns an error unless the value of a member is empty, or safe for a page to load or link to.
func checkURL(member, value string) error {
	if len(value) > maxURL {
		return fmt.Errorf("the %s has %d bytes: expected at most %d", member, len(value), maxURL)
	}
	if value == "" || plainText(value) && (isPath(value) || isWebURL(value)) {
		return nil
	}
	return fmt.Errorf("the %s %.60q: expected an http or https URL, or a path that begins with a single /", member, value)
}

// isPath reports whether a reference stays on the page's host. Browsers read a backslash as a slash.
func isPath(s string) bool {
	return strings.HasPrefix(s, "/") && !strings.HasPrefix(s, "//") && !strings.HasPrefix(s, `/\`)
}

func isWebURL(s string) bool {
	u, err := url.Parse(s)
	return err == nil && (u.Scheme == "http" || u.Scheme == "https") && u.Host != ""
}

func plainText(s string) bool {
	return utf8.ValidString(s) && !strings.ContainsFunc(s, unicode.IsControl)
}

package main

import (
	"bufio"
	"errors"
	"fmt"
	"hash/maphash"
	"io"
	"math/rand/v2"
	"os"
)

// catalog knows the total that each video must have. Videos are numbered. Those below the size begin with one like, and
// the others with none.
type catalog struct {
	size   int
	unused int           // the first number that no video has yet
	liked  map[int]int64 // the likes that were sent
	random *rand.Rand
}

func newCatalog(size int) *catalog {
	return &catalog{size: size, unused: size, liked: map[int]int64{}, random: rand.New(rand.NewPCG(1, 2))}
}

func videoID(n int) string  { return uuid(1, n) }
func viewerID(n int) string { return uuid(2, n) }

// uuid returns the nth id of a series. The ids are in no order.
func uuid(series uint64, n int) string {
	r := rand.NewPCG(series, uint64(n))
	a, b := r.Uint64(), r.Uint64()
	return fmt.Sprintf("%08x-%04x-%04x-%04x-%012x", a>>32, a>>16&0xffff, a&0xffff, b>>48, b<<16>>16)
}

func (c *catalog) total(video int) int64 {
	if video < c.size {
		return 1 + c.liked[video]
	}
	return c.liked[video]
}

// The kinds of likes.
const (
	stored  = "stored"  // anonymous, for videos of the catalog
	hot     = "hot"     // anonymous, for a hundredth of them
	unknown = "new"     // anonymous, for videos that no store has
	viewers = "viewers" // from new viewers, for videos of the catalog
)

// backlog is a list of likes, and what must come of it.
type backlog struct {
	kind   string
	videos []string         // one for each like
	likes  map[string]int64 // by video
	totals map[string]int64 // by video, afterwards
}

// draw returns n likes of a kind, and notes them as sent.
func (c *catalog) draw(kind string, n int) backlog {
	b := backlog{kind: kind, likes: map[string]int64{}, totals: map[string]int64{}}
	for range n {
		video := c.choose(kind)
		c.liked[video]++
		id := videoID(video)
		b.videos = append(b.videos, id)
		b.likes[id]++
		b.totals[id] = c.total(video)
	}
	return b
}

func (c *catalog) choose(kind string) (video int) {
	switch kind {
	case unknown:
		c.unused++
		return c.unused - 1
	case hot:
		return c.random.IntN(1 + c.size/100)
	}
	return c.random.IntN(c.size)
}

const totalsHeader = "video,total"

func (c *catalog) totalsRow(video int) string { return fmt.Sprint(videoID(video), ",", c.total(video)) }

// writeTotals writes the catalog as a table of totals.
func (c *catalog) writeTotals(w io.Writer) {
	fmt.Fprintln(w, totalsHeader)
	for video := range c.size {
		fmt.Fprintln(w, c.totalsRow(video))
	}
}

// writePairs writes the catalog as a table of pairs, with ten for each viewer.
func (c *catalog) writePairs(w io.Writer) {
	fmt.Fprintln(w, "viewer,video")
	for video := range c.size {
		fmt.Fprintf(w, "%s,%s\n", viewerID(video/10), videoID(video))
	}
}

func writeFile(path string, write func(io.Writer)) error {
	f, err := os.Create(path)
	if err != nil {
		return err
	}
	w := bufio.NewWriter(f)
	write(w)
	return errors.Join(w.Flush(), f.Close())
}

// compare checks that an export has the total of every video, and nothing else.
func (c *catalog) compare(export io.Reader) error {
	seed := maphash.MakeSeed()
	difference := maphash.String(seed, totalsHeader)
	for video := range c.unused {
		difference += maphash.String(seed, c.totalsRow(video))
	}
	lines := bufio.NewScanner(export)
	for lines.Scan() {
		difference -= maphash.Bytes(seed, lines.Bytes())
	}
	if err := lines.Err(); err != nil {
		return fmt.Errorf("read the export: %w", err)
	}
	if difference != 0 {
		return errors.New("the counts are not exact: the exported totals differ from the likes that were sent")
	}
	return nil
}

package totals

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"distributed-counter/counter/internal/doubt"
	"distributed-counter/counter/internal/table"
)

// owners are the keys that a table of videos has beside its own.
var owners = []string{"userid", "authorid", "ownerid", "creatorid", "uploaderid", "accountid", "channelid",
	"categoryid", "playlistid", "tenantid", "siteid"}

// doubtVideo doubts a column if another could name the video. In a table of counters, id only numbers the
// rows. A table with titles or media files is one of videos, so there it is the video's.
func (o *Options) doubtVideo(found table.Head, all []table.Head) string {
	titled := slices.ContainsFunc(all, func(h table.Head) bool { return h.Is("title", "name") })
	switch {
	case found.Is("id", "uuid"):
	case (titled || found.Media) && o.TotalColumn != "none", found.Divides:
		return table.DoubtAttachment(found, all, "id", "uuid")
	default:
		return table.DoubtAttachment(found, all)
	}
	if o.TotalColumn == "none" && !slices.ContainsFunc(all, func(h table.Head) bool { return h.Is("none") }) {
		return fmt.Sprintf("the column %.40q may only number the likes", found.Name)
	}
	for _, h := range all {
		address := h.Is("url", "path", "page", "permalink", "link", "key")
		rival := h.IsKey() && !h.Is(owners...) || address && found.First.Numeric()
		if h.Name != found.Name && (rival && !titled || h.Is(table.PostKeys...)) {
			return fmt.Sprintf("the column %.40q may only number the rows, and %.40q name the video", found.Name, h.Name)
		}
	}
	return ""
}

// doubtTotal doubts a column whose name says that its numbers are ids or times, and one that was only left over and
// has no numbers.
func doubtTotal(found table.Head, all []table.Head) string {
	others := found.IsKey() || strings.HasSuffix(found.Name, "_at") ||
		found.Is("viewer", "user", "userid", "viewerid", "likedby", "voter", "createdat", "timestamp")
	times := found.Is("date", "time", "datetime") && found.BeginsWithTime()
	text := !found.First.Null() && !found.Numbers && !found.Is(slices.Concat(totalNames...)...)
	log := found.Name != "" || slices.ContainsFunc(all, table.Head.SeemsTimes) // or else a faulty first row
	if others || times || text && log {
		return fmt.Sprintf("the column %.40q seems to hold no totals. If each row is one like, pass --total-column none, "+
			"or --pairs if it names the viewer. If it does hold totals", cmp.Or(found.Name, string(found.First.Text)))
	}
	return ""
}

// checkGuesses refuses a column that was only left over, and seems to hold something else. Ids may be dates, and a
// total may be as large as a Unix time, so an option can confirm it.
func checkGuesses(guessed []table.Head) error {
	video := guessed[0]
	counts := video.First.Numeric() && video.Is("views", "plays", "comments", "shares", "votes", "count", "sum")
	if counts || video.SeemsTimes() {
		return table.NoVideos(video)
	}
	if total := guessed[len(guessed)-1]; len(guessed) > 1 && total.BeginsWithTime() {
		return doubt.UnlikelyColumn.Errorf("values such as %.40q would be read as totals, but look like times. "+
			"If each row is one like, "+
			"pass --total-column none. If they are totals, name their column with --total-column", total.First.Text)
	}
	return nil
}

// doubtUnreadTotals doubts that rows are to be counted if a column is named as one of totals is.
func doubtUnreadTotals(in *table.Reader) {
	in.EachIgnored(func(_ int, name string, _ table.Cell) {
		if (table.Head{Name: name}).Is(slices.Concat(totalNames...)...) {
			in.Doubt(doubt.UnreadTotals, "the column %.40q is not read. If it has each row's likes, "+
				"choose it with --total-column", name)
		}
	})
}

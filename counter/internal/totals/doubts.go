package totals

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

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
// has times, or no numbers.
func doubtTotal(found table.Head, all []table.Head) string {
	others := found.IsKey() || strings.HasSuffix(found.Name, "_at") ||
		found.Is("viewer", "user", "userid", "viewerid", "likedby", "voter", "createdat", "timestamp")
	text := !found.First.Null() && !found.Numbers
	log := found.Name != "" || slices.ContainsFunc(all, table.Head.SeemsTimes) // or else a faulty first row
	if !found.Is(slices.Concat(totalNames...)...) && (others || found.BeginsWithTime() || text && log) {
		return fmt.Sprintf("the column %.40q seems to hold no totals. %s. If it does hold totals",
			cmp.Or(found.Name, string(found.First.Text)), table.OrLikes)
	}
	return ""
}

// checkGuess refuses a column that was only left over for the videos, and seems to hold something else. Ids may be
// dates, so an option can confirm it.
func checkGuess(video table.Head) error {
	counts := video.First.Numeric() && video.Is("views", "plays", "comments", "shares", "votes", "count", "sum")
	if counts || video.SeemsTimes() {
		return table.NoVideos(video)
	}
	return nil
}

package response

import (
	"fmt"
	"slices"
	"strconv"
	"time"
)

// heart is the SVG path of the heart icon that the page uses, in a square of 24 pixels.
const heart = "M12 20.5S3.5 15.2 3.5 9.3C3.5 6.3 5.7 4.5 8 4.5c1.7 0 3.2 1 4 2.6.8-1.6 2.3-2.6 4-2.6 " +
	"2.3 0 4.5 1.8 4.5 4.8 0 5.9-8.5 11.2-8.5 11.2z"

// Badge returns a heart and a number as SVG. The picture is 20 pixels high, the usual height
// of badges. The total is negative if the video has more unlikes than likes;
// the badge then shows 0. While counts are stale, the badge is gray,
// its heart is hollow, and its text states how old the total is.
func Badge(total int64, fresh Freshness) []byte {
	const digit, comma = 7, 4 // widths in pixels, in Verdana; textLength makes other fonts equally wide
	number := grouped(max(0, total))
	width := 0
	for _, c := range number {
		if width += digit; c == ',' {
			width += comma - digit
		}
	}
	name := string(number) + " likes"
	if total == 1 {
		name = "1 like"
	}
	background, paint := "#b8174f", ""
	if fresh.Stale {
		background, paint = "#59636e", ` fill="none" stroke="#fff" stroke-width="2.5"`
		if fresh.AsOf == nil {
			name += ", not up to date"
		} else {
			name += time.Time(*fresh.AsOf).UTC().Format(" as of 2006-01-02 15:04 UTC")
		}
	}
	return fmt.Appendf(nil, `<svg xmlns="http://www.w3.org/2000/svg" width="%[1]d" height="20" role="img" aria-label="%[2]s">`+
		`<title>%[2]s</title><rect width="%[1]d" height="20" rx="10" fill="%[5]s"/><g fill="#fff">`+
		`<path transform="translate(6 3.2) scale(.6)"%[6]s d="`+heart+`"/>`+
		`<text x="24" y="14" font-family="Verdana,Geneva,DejaVu Sans,sans-serif" font-size="11" textLength="%[3]d">%[4]s</text></g></svg>`,
		24+width+9, name, width, number, background, paint)
}

// grouped formats a number with commas as thousands separators.
func grouped(n int64) []byte {
	text := strconv.AppendInt(nil, n, 10)
	for i := len(text) - 3; i > 0; i -= 3 {
		text = slices.Insert(text, i, ',')
	}
	return text
}

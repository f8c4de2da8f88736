package query

import (
	"errors"
	"hash/maphash"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"distributed-counter/internal/http/respond"
	"distributed-counter/likes"
)

// Entry is an entry in a query's list of videos. An id may contain commas and begin with a space, so an entry of
// the parameter "ids" can have two readings: cat%2Cdog is how URL libraries encode a list of two ids, and how the
// client package encodes the one id "cat,dog".
type Entry struct {
	Whole likes.VideoID
	Parts []likes.VideoID // the other reading: split at commas, without spaces around ids; nil if there is none
}

// IDList is the list of videos in a query.
type IDList []Entry

// IDs returns the list in the parameters "id" and "ids". It fails if the list is empty, or has more than the given
// number of entries.
func (q Args) IDs(most int) (IDList, error) {
	const form = "ids: expected 1 to %d video ids, as ids=cat,dog or id=cat&id=dog"
	var list IDList
	entries, parts := 0, 0
	for _, a := range q {
		if a.Name != "id" && a.Name != "ids" {
			continue
		}
		list = slices.Grow(list, min(strings.Count(a.raw, ",")+1, most))
		for text, mayBeList := range a.entries {
			if entries++; entries > most {
				continue // only counted, for the error
			}
			if err := likes.CheckAddressableID([]byte(text)); err != nil {
				return nil, BadRequest("%s[%d]: %v", a.Name, len(list), err)
			}
			entry := Entry{Whole: likes.VideoID(text)}
			if a.Name == "ids" {
				entry.Parts = partsOf(text, mayBeList)
			}
			list, parts = append(list, entry), parts+len(entry.Parts)
		}
	}
	switch {
	case entries == 0:
		return nil, BadRequest(form, most)
	case entries > most:
		return nil, BadRequest(form+"; there are %d", most, entries)
	case parts > max(most, likes.MaxVideoID/2): // the parts of a single id always fit
		return nil, BadRequest(form+"; there are %d if encoded commas separate ids", most, parts)
	}
	return list, nil
}

// entries yields the decoded entries of an argument of "id" or "ids", and whether the commas in an entry may
// separate ids.
func (a Arg) entries(yield func(text string, mayBeList bool) bool) {
	switch {
	case a.Name == "id":
		yield(a.Value, false)
	case strings.Contains(a.raw, ","): // whoever sends plain commas encodes only those within ids
		for raw := range strings.SplitSeq(a.raw, ",") {
			text, _ := unescape(raw) // cannot fail: Parse has decoded the whole value
			if !yield(fitted(text), false) {
				return
			}
		}
	case len(a.Value) > likes.MaxVideoID: // too long for one id
		for text := range strings.SplitSeq(a.Value, ",") {
			if !yield(strings.TrimSpace(text), false) {
				return
			}
		}
	default:
		yield(a.Value, true)
	}
}

// fitted removes the spaces around a text that is otherwise too long for an id.
func fitted(text string) string {
	if len(text) > likes.MaxVideoID {
		return strings.TrimSpace(text)
	}
	return text
}

// partsOf returns the ids that an entry names if spaces around ids mean nothing and, optionally, commas separate
// ids. It returns nil if that reading is no different.
func partsOf(entry string, split bool) []likes.VideoID {
	if !split && strings.TrimSpace(entry) == entry {
		return nil
	}
	texts := []string{entry}
	if split {
		texts = strings.Split(entry, ",")
	}
	var parts []likes.VideoID
	for _, text := range texts {
		if id, err := likes.ParseAddressableID([]byte(strings.TrimSpace(text))); err == nil && string(id) != entry {
			parts = append(parts, id)
		}
	}
	return parts
}

// IsJoinedList reports whether the only argument of "id" looks like a list that a URL library has joined with commas:
// it has no counts as one id, but one of its parts has.
func (q Args) IsJoinedList(counted func(likes.VideoID) bool) bool {
	given := slices.DeleteFunc(slices.Clone(q), func(a Arg) bool { return a.Name != "id" })
	if len(given) != 1 || !strings.Contains(given[0].Value, ",") {
		return false
	}
	return !counted(likes.VideoID(given[0].Value)) && slices.ContainsFunc(partsOf(given[0].Value, true), counted)
}

// Resolve returns the videos to answer for. An entry with two readings is replaced by its parts if only they have
// counts. The other reading follows at the end, so that a client finds every id that it may have meant. The parts
// are left out only if the whole id has counts and none of them has.
func (l IDList) Resolve(counted func(likes.VideoID) bool) []likes.VideoID {
	ids, others := make([]likes.VideoID, 0, len(l)), []likes.VideoID(nil)
	for _, entry := range l {
		whole := entry.Parts == nil || counted(entry.Whole)
		parts := slices.ContainsFunc(entry.Parts, counted)
		switch {
		case whole && !parts:
			ids = append(ids, entry.Whole)
		case parts && !whole:
			ids, others = append(ids, entry.Parts...), append(others, entry.Whole)
		default:
			ids, others = append(ids, entry.Whole), append(others, entry.Parts...)
		}
	}
	return append(ids, others...)
}

// AllReadings returns each video once, with both readings of an entry that has two.
func (l IDList) AllReadings() []likes.VideoID {
	ids := make([]likes.VideoID, 0, len(l))
	for _, entry := range l {
		ids = append(append(ids, entry.Whole), entry.Parts...)
	}
	return Distinct(ids, func(id likes.VideoID) likes.VideoID { return id })
}

// ResolveBy returns the videos of a list that has a ticket for each, in the same order. An entry with two readings is
// replaced by its parts, if its ticket is signed for the first of them.
func (l IDList) ResolveBy(tickets []string, signed func(likes.VideoID, string) bool) []likes.VideoID {
	ids := make([]likes.VideoID, 0, len(l))
	for _, entry := range l {
		if entry.Parts != nil && len(ids) < len(tickets) && signed(entry.Parts[0], tickets[len(ids)]) {
			ids = append(ids, entry.Parts...)
		} else {
			ids = append(ids, entry.Whole)
		}
	}
	return ids
}

// Tickets returns the values of the parameter "ticket", which may be repeated, and may have several with commas.
func (q Args) Tickets() (tickets []string) {
	for _, a := range q {
		if a.Name == "ticket" {
			tickets = slices.Grow(tickets, strings.Count(a.Value, ",")+1)
			tickets = slices.AppendSeq(tickets, strings.SplitSeq(a.Value, ","))
		}
	}
	return tickets
}

// Distinct removes the videos whose id is repeated, and keeps the order. A bit for each hash spares most ids the
// search.
func Distinct[V any](videos []V, idOf func(V) likes.VideoID) []V {
	seed, seen, kept := maphash.MakeSeed(), make([]uint64, len(videos)), videos[:0]
	for _, video := range videos {
		id := idOf(video)
		hash := maphash.String(seed, string(id))
		word, bit := &seen[hash/64%uint64(len(seen))], uint64(1)<<(hash%64)
		if *word&bit == 0 || !slices.ContainsFunc(kept, func(v V) bool { return idOf(v) == id }) {
			*word, kept = *word|bit, append(kept, video)
		}
	}
	return kept
}

// ParsePrefix parses the beginning of ids. It must end with a separator, so that nobody can spell out an unlisted id
// letter by letter. A hyphen or an underscore is none, since random ids contain those.
func ParsePrefix(text string) (string, error) {
	if err := likes.CheckVideoID([]byte(text)); err != nil {
		return "", err
	}
	if !strings.ContainsAny(text[len(text)-1:], "/:.|") {
		return "", errors.New("expected the beginning of ids, ending with one of the separators / : . | as in recipes/")
	}
	return strings.Clone(text), nil // a cache must not keep the whole request
}

// PathID returns the id in a segment of a path.
func PathID(segment string) (likes.VideoID, error) {
	text, err := url.PathUnescape(segment)
	if err != nil {
		return "", respond.NewError(http.StatusBadRequest, "the id in the path is not correctly percent-encoded")
	}
	id, err := likes.ParseAddressableID([]byte(text))
	if err != nil {
		return "", respond.NewError(http.StatusBadRequest, err.Error())
	}
	return id, nil
}

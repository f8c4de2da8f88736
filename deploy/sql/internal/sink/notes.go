package sink

import "fmt"

// Notes are rows of likes_offset_times that belong to no partition. A table of their own would need further rights.
const (
	firstUse = "first use" // has the time in microseconds
	gap      = "gap"       // has the time in milliseconds at which the program found that counts had expired unread
)

// withMarkers precedes a topic's name in the rows of likes_offset_times that repeat the offsets which this release has
// stored. Releases up to 0.15.0 store an offset before the last transactions' markers, and leave these rows alone.
const withMarkers = "with markers: "

func whereNote(name string) string { return "WHERE topic = " + quote(name) + " AND part = -1" }

// addNote returns the statement that stores a note, unless it exists.
func addNote(name string, value int64) string {
	return fmt.Sprintf("INSERT INTO likes_offset_times (topic, part, newest) VALUES (%s, -1, %d) "+
		"ON CONFLICT (topic, part) DO NOTHING;\n", quote(name), value)
}

func selectNote(name string) string {
	return "SELECT newest FROM likes_offset_times " + whereNote(name) + ";\n"
}

package likes

// Kind says what a number of likes changes. A video's total is its viewers' share, which equals the number of its
// pairs, plus its other likes.
type Kind uint8

// The kinds. Their numbers are stored.
const (
	Other    Kind = iota // windows and the other likes: anonymous likes
	Clicked              // windows and the share: viewers' likes and unlikes
	Imported             // the share alone: pairs from a file
	Moved                // the share, at the cost of the other likes: pairs whose likes the total has already
)

var kinds = [...]string{"other", "clicked", "imported", "moved"}

// String returns the value of [KindHeader].
func (k Kind) String() string { return kinds[k] }

// InWindows reports whether likes of this kind count in windows.
func (k Kind) InWindows() bool { return k <= Clicked }

func parseKind(text []byte) Kind {
	for k, name := range kinds {
		if string(text) == name {
			return Kind(k)
		}
	}
	return Other
}

package likes

// Errors of [CheckVideoID], for errors.Is.
//
// Deprecated: the text of an error names its cause.
var (
	ErrEmpty   = errEmpty
	ErrTooLong = errTooLong
	ErrNotUTF8 = errNotUTF8
	ErrControl = errControl
)

// ParseVideoID returns text as an id, or the error of [CheckVideoID].
//
// Deprecated: use [ParseAddressableID], which also refuses the ids that no URL can hold.
func ParseVideoID(text []byte) (VideoID, error) {
	if err := CheckVideoID(text); err != nil {
		return "", err
	}
	return VideoID(text), nil
}

// Live is another name for [RunningCounts].
//
// Deprecated: use [RunningCounts].
type Live = RunningCounts

// Running is another name for [WindowCount].
//
// Deprecated: use [WindowCount].
type Running = WindowCount

// ParseLive calls [ParseRunningCounts].
//
// Deprecated: use [ParseRunningCounts].
func ParseLive(value []byte) (RunningCounts, error) { return ParseRunningCounts(value) }

// Live calls [Encoder.RunningCounts].
//
// Deprecated: use [Encoder.RunningCounts].
func (e *Encoder) Live(dst []byte, l *RunningCounts) []byte { return e.RunningCounts(dst, l) }

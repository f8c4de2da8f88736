package schema

import "strings"

// A fleet is named after the consumer group of PARTITION. The groups of the other stages add a suffix.
const (
	countSuffix  = "-count"
	viewerSuffix = "-viewer"
)

// CountGroup returns the consumer group of COUNT in the fleet with the given group.
func CountGroup(fleet string) string { return fleet + countSuffix }

// ViewerGroup returns the consumer group of VIEWER in the fleet with the given group.
func ViewerGroup(fleet string) string { return fleet + viewerSuffix }

// IsStageGroup reports whether a name could be that of any fleet's [CountGroup] or [ViewerGroup].
func IsStageGroup(name string) bool {
	return strings.HasSuffix(name, countSuffix) || strings.HasSuffix(name, viewerSuffix)
}

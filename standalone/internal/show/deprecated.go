package show

import "distributed-counter/likes"

// Board holds the running counts that a [Table] draws.
//
// Deprecated: use [Table].
type Board = board

// NewBoard returns an empty Board, which shows videos by their titles.
//
// Deprecated: use [Table].
func NewBoard(titles map[likes.VideoID]string) *Board { return newBoard(titles) }

// Sum is the sum of a window's final counts.
//
// Deprecated: use [Windows].
type Sum = sum

// Sums adds up final counts by window.
//
// Deprecated: use [Windows].
type Sums = sums

// NewSums returns empty Sums.
//
// Deprecated: use [Windows].
func NewSums() *Sums { return newSums() }

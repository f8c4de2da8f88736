package show

type Board = board

var (
	NewBoard = newBoard
	NewSums  = newSums
)

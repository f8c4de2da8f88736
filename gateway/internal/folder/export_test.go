package folder

// These names serve the test that runs a whole gateway. It is external, because package server imports this one.
var (
	FirstDay = firstDay
	Must     = must
	OpenDir  = open
	Record   = record
	Topics   = topics
)

type Nobody = nobody

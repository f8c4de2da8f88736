package stack_test

import (
	"strings"
	"testing"

	"distributed-counter/internal/testing/race"
)

// During a move, gateways get the receipts of another cluster: first the new one's, and later the old one's.
func TestReceiptsOfAnotherCluster(t *testing.T) {
	race.SkipShort(t)
	t.Parallel()
	s := small(t, t.TempDir(), tokens...)
	from, _ := startInMemory(t, s)
	to, _ := startInMemory(t, small(t, t.TempDir(), tokens...))
	before, after := signIn(t, s, &from, "ann"), signIn(t, s, &to, "ann")
	for range 3 {
		before.write("PUT", "/likes/cat")
	}
	before.likes("cat")
	after.write("PUT", "/likes/dog")
	after.likes("dog")

	// The old cluster has passed the offset of the new receipt, and the new one is short of the old receipt's.
	after.send("GET", from.Page+"/viewers/me/likes?ids=dog&after="+after.receipt, 409, new(any))
	before.send("GET", to.Page+"/viewers/me/likes?after="+before.receipt, 409, new(any))

	before.write("DELETE", "/likes/cat")
	before.receipt = before.receipt[:strings.LastIndex(before.receipt, ".")] // as release bbed283f writes it
	before.likes()
}

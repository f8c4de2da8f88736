//go:build checkloans || synctests

package loan_test

import (
	"testing"

	"distributed-counter/internal/loan"
)

// These tests also run with the tests' other tag alone, so they fail if a script sets only that one.

func TestEndOverwrites(t *testing.T) {
	id, numbers := []byte("cat"), []int{1, 2}
	loan.End(id)
	loan.Clear(numbers)
	if string(id) != "\xcc\xcc\xcc" || numbers[1] != 0 {
		t.Errorf("%q and %v are left: is the tag checkloans set?", id, numbers)
	}
}

func TestABookOverwritesOnlyItsCopies(t *testing.T) {
	var b loan.Book
	id, number := []byte("cat"), 7
	lentID, lentText, lentNumber := b.Bytes(id), b.String("dog"), loan.Structs(&b, []*int{&number})[0]
	if string(lentID) != "cat" || lentText != "dog" || *lentNumber != 7 {
		t.Errorf("during the loan: %q, %q, %d", lentID, lentText, *lentNumber)
	}
	b.End()
	if string(lentID) == "cat" || lentText == "dog" || *lentNumber == 7 {
		t.Errorf("after the loan: %q, %q, %d", lentID, lentText, *lentNumber)
	}
	if string(id) != "cat" || number != 7 {
		t.Errorf("the originals are now %q and %d", id, number)
	}
}

func TestDuringEndsWithTheCall(t *testing.T) {
	var seen string
	var kept []byte
	loan.During(func(key, value []byte) {
		seen = string(key) + "=" + string(value)
		kept = value
	})([]byte("cat"), []byte("12"))
	if seen != "cat=12" || string(kept) == "12" {
		t.Errorf("saw %q, and kept %q", seen, kept)
	}
}

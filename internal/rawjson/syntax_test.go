package rawjson_test

import (
	"fmt"
	"testing"

	"distributed-counter/internal/rawjson"
)

func TestSyntaxErrorNamesTheFirstInvalidCharacter(t *testing.T) {
	for text, want := range map[string]string{
		`["a", 1]`:       "<nil>",
		``:               "line 1: the text ends early",
		"[\n\"a":         "line 2: the text ends early",
		`[1.`:            "line 1: the text ends early",
		` ,[]`:           "line 1: unexpected ','",
		"[]\n x":         "line 2: unexpected 'x', after `[]`",
		"[1,\n]":         "line 2: an extra comma before ']', after `[1,`",
		`[{} {}]`:        "line 1: no comma before '{', after `[{}`",
		`[“a”]`:          "line 1: unexpected '“' in place of a straight double quote, after `[`",
		`[tré]`:          "line 1: unexpected 'é', after `[tr`",
		`["\u12x"]`:      "line 1: unexpected '\\\\', after `[\"`",
		"[\"a\\\"\tb\"]": "line 1: unexpected '\\t' within quotes, after `[\"a\\\"`",
		"[\"\\\\\"\x01]": "line 1: unexpected '\\x01', after `[\"\\\\\"`",
	} {
		if got := fmt.Sprint(rawjson.SyntaxError([]byte(text))); got != want {
			t.Errorf("%q: got %s, want %s", text, got, want)
		}
	}
}

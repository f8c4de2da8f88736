package likes_test

import (
	"testing"

	"distributed-counter/likes"
)

func TestRule(t *testing.T) {
	for _, c := range []struct{ expression, allowed, refused, example string }{
		{`[0-9]{1,9}`, "42", "42 pills", "1"},
		{`^\d+$`, "42", "42\n", "1"},
		{`(?m)^\d+$`, "42", "42\npills", "1"},
		{`a|ab`, "ab", "abc", "a"},
		{`dog|cat`, "dog", "dog cat", "cat"},
		{`(?i)post/[a-f]{3}(-\d+)?`, "Post/ABC", "post/ab", "POST/aaa-1"},
		{`\Qa.b`, "a.b", "axb", "a.b"},
		{`a\bb|cd`, "cd", "ab", ""},
	} {
		rule, err := likes.ParseIDRule(c.expression)
		if err != nil || !rule.Allows([]byte(c.allowed)) || rule.Allows([]byte(c.refused)) || rule.Example() != c.example {
			t.Errorf("%+v: error %v, example %q", c, err, rule.Example())
		}
	}
	for _, wrong := range []string{`a)|(b`, `[0-9`, `(?=a)b`} {
		if _, err := likes.ParseIDRule(wrong); err == nil {
			t.Errorf("%s is accepted", wrong)
		}
	}
}

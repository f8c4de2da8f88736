package envfile_test

import (
	"cmp"
	"slices"
	"strings"
	"testing"

	"distributed-counter/counter/internal/envfile"
)

var spellings = []struct{ text, want, withCompose string }{
	{text: "A=b c", want: "b c"},
	{text: "\uFEFFA=b\r\n\r\n# c\r\n", want: "b"},
	{text: "# caf\xe9\nexport A=off", want: "off"},
	{text: "set -a\nA=b\nexport A", want: "b"},
	{text: " \tA = b, c \t", want: "b, c"},
	{text: "A: b", want: "b"},
	{text: "A=10 # was 5", want: "10"},
	{text: "A=10\t# it's more", want: "10"},
	{text: "A= # none"},
	{text: "A=#a#b=c:d", want: "#a#b=c:d"},
	{text: "A=a\nA=b", want: "b"},
	{text: `A= 'b # c' # it's`, want: "b # c"},
	{text: `A="b"#c`, want: "b"},
	{text: `A="b"'c'd`, want: "bcd"},
	{text: `A={"a":"é"} 5$`, want: `{"a":"é"} 5$`},
	{text: `A='\d+\\$B"'`, want: `\d+\\$B"`},
	{text: `A='it\'s'`, want: "it's"},
	{text: `A="\d\"\$B\\"`, want: `\d"$B\`},
	{text: "A='a\r\n\r\n# b'", want: "a\n\n# b"},
	{text: "A=$(id)`id`$HOME", want: "$(id)`id`$HOME"},

	// What systemd and Compose make of these themselves.
	{`A=\\d+\ \$`, `\d+ $`, `\\d+\ \$`},
	{`A="a\tb\0101"`, `a\tb\0101`, "a\tbA"},
	{"A=\"a\\\nb\"", "ab", "a\\\nb"},
	{"A=a$$b", "a$$b", "a$b"},
	{"B=b\nA=$B,${B}c,${C:-d}", "$B,${B}c,${C:-d}", "b,bc,d"},
}

func parse(t *testing.T, text string) *envfile.File {
	t.Helper()
	f, err := envfile.Parse(text)
	if err != nil {
		t.Fatalf("%q: %v", text, err)
	}
	return f
}

func TestValues(t *testing.T) {
	expect := func(text, want string) {
		if got := parse(t, text).Get("A").Value; got != want {
			t.Errorf("%q: got %q, want %q", text, got, want)
		}
	}
	for _, c := range spellings {
		expect(c.text, c.want)
		expect(c.text+"\nLIKES_RUNNER=compose", cmp.Or(c.withCompose, c.want))
	}
	expect("A=a,\\\nb", "a,b")
	expect(`A='a\'`, `a\`)
	expect("LIKES_RUNNER=compose\nA=\\d+", `\d+`)
}

func TestMessagesNameTheLineButNoValue(t *testing.T) {
	const before, after = "B='\n'\n", "\nCOUNTER_TOKEN_SECRET=hush\n# the site's\n"
	good := func(message string) bool {
		return strings.HasPrefix(message, "line 3: ") && !strings.Contains(message, "hush")
	}
	for _, line := range []string{"A hush", "hush", "=hush", "; hush", "A-B=hush", `A="hush`, "A='hush",
		`A="a" hush`, `A='a','hush'`, `A=\d+hush`, `A=hush\`, "A=hush\xe9", "# a\rA=hush", "A\x00=\x00",
		"A=1 COUNTER_VIEWERS_SECRET=hush", "COUNTER_TOKEN_SECRET=hush # new"} {
		if _, err := envfile.Parse(before + line + after); err == nil || !good(err.Error()) {
			t.Errorf("%q: got the error %v", line, err)
		}
	}
	for _, line := range []string{"B=hush", `A=hush\.html`, "A=$hush", "A=$(hush)", `A="\nhush"`, "A=“hush”"} {
		if got := parse(t, before+line+after).Warnings; len(got) != 1 || !good(got[0]) {
			t.Errorf("%q: got the warnings %q", line, got)
		}
	}
}

func FuzzFormatKeepsValues(f *testing.F) {
	for _, c := range spellings {
		f.Add(c.text)
		f.Add(c.text + "\nLIKES_RUNNER=compose")
	}
	f.Fuzz(func(t *testing.T, text string) {
		file, err := envfile.Parse(text)
		if err != nil {
			return
		}
		if got := parse(t, file.Format()).Environ(); !slices.Equal(got, file.Environ()) {
			t.Errorf("got %q, want %q", got, file.Environ())
		}
	})
}

package trace

import "testing"

const id, span = "0af7651916cd43dd8448eb211c80319c", "b7ad6b7169203331"

func TestParse(t *testing.T) {
	for _, tc := range []struct {
		text        string
		sampled, ok bool
	}{
		{"00-" + id + "-" + span + "-01", true, true},
		{"00-" + id + "-" + span + "-00", false, true},
		{"00-" + id + "-" + span + "-03", true, true}, // another flag is set, too
		{"00-" + id + "-" + span + "-02", false, true},
		{"cc-" + id + "-" + span + "-01", true, true},
		{"cc-" + id + "-" + span + "-01-what-the-future-brings", true, true},
		{"cc-" + id + "-" + span + "-01.what", false, false},
		{"00-" + id + "-" + span + "-01-more", false, false},
		{"ff-" + id + "-" + span + "-01", false, false},
		{"00-0AF7651916CD43DD8448EB211C80319C-" + span + "-01", false, false},
		{"00-00000000000000000000000000000000-" + span + "-01", false, false},
		{"00-" + id + "-0000000000000000-01", false, false},
		{"00-" + id + "-" + span + "-0x", false, false},
		{"00-" + id + "_" + span + "-01", false, false},
		{"00-" + id + "-" + span, false, false},
		{"", false, false},
	} {
		c, sampled, ok := parse(tc.text)
		if sampled != tc.sampled || ok != tc.ok {
			t.Errorf("%q: sampled %v, well-formed %v; want %v, %v", tc.text, sampled, ok, tc.sampled, tc.ok)
		}
		if want := "00-" + id + "-" + span + "-01"; ok && c.String() != want {
			t.Errorf("%q: the context is %s, want %s", tc.text, c, want)
		}
	}
}

func FuzzParse(f *testing.F) {
	f.Add("00-" + id + "-" + span + "-01")
	f.Fuzz(func(t *testing.T, text string) {
		c, _, ok := parse(text)
		if again, sampled, same := parse(c.String()); ok && (again != c || !sampled || !same) {
			t.Errorf("%q becomes %s, which is read as %s", text, c, again)
		}
	})
}

// If a sampler records a trace, every sampler with a larger share records that trace, too.
func TestSampler(t *testing.T) {
	const all = 10_000
	few, more := Sampler{Share: 0.01}, Sampler{Share: 0.1}
	recorded := 0
	for range all {
		c := newTrace()
		if few.records(c, false, false) {
			recorded++
			if !more.records(c.next(), true, false) {
				t.Fatalf("%s is recorded with a share of 0.01, but not with 0.1", c)
			}
		}
		if (Sampler{Share: 0}).records(c, false, false) || !(Sampler{Share: 1}).records(c, false, false) {
			t.Fatalf("%s: the trace is recorded with a share of 0, or is not recorded with a share of 1", c)
		}
	}
	if recorded < all/200 || recorded > all/50 { // more than five standard deviations from the mean
		t.Errorf("%d of %d traces are recorded, want about a hundredth", recorded, all)
	}
	parent := Sampler{Share: 0, FollowParent: true}
	if c := newTrace(); !parent.records(c, true, true) || parent.records(c, true, false) || parent.records(c, false, false) {
		t.Error("a Sampler with FollowParent does not record exactly the traces that the sender records")
	}
}

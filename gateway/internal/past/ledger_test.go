package past

import "testing"

// video has the figures of one video, from which a ledger is summed.
type video struct {
	total, unlikes    int64
	file, known       int64
	inPeriod, outside int64 // the history's likes
}

func ledgerOf(videos []video) (l ledger) {
	for _, v := range videos {
		l.totals += v.total
		l.unlikes += v.unlikes
		l.file += v.file
		l.known += v.known
		l.inPeriod.add(v.inPeriod, v.file)
		l.ever.add(v.inPeriod+v.outside, v.file)
	}
	return l
}

func TestRepeatedLikes(t *testing.T) {
	const refused, warned, added = "refused", "warned", "added"
	for _, tc := range []struct {
		name    string
		videos  []video
		first   bool // no backfill has come before
		verdict string
	}{
		{"a first file", []video{{total: 100, file: 100}}, true, added},
		{"the same file", []video{{total: 100, file: 100, known: 100, inPeriod: 100}}, false, added},
		{"the same file, with likes taken back", []video{{total: 50, file: 100, known: 100, inPeriod: 100}}, false, added},
		{"a longer file, with likes taken back", []video{{total: 55, file: 105, known: 100, inPeriod: 100}}, false, added},
		{"a resumed file", []video{{total: 100, file: 100, known: 40, inPeriod: 40}}, false, added},
		{"a resumed second source", []video{{total: 160, file: 100, known: 40, inPeriod: 100}}, false, warned},
		{"another year", []video{{total: 1000, file: 100, outside: 1000}}, false, added},
		{"one year of ten again", []video{{total: 1000, file: 100, inPeriod: 99, outside: 901}}, false, refused},
		{"a busy year again", []video{{total: 1000, file: 100, known: 30, inPeriod: 100, outside: 900}}, false, refused},
		{"the fleet's own likes again", []video{{total: 100, file: 100, inPeriod: 100}}, true, refused},
		{"the same likes in another year", []video{{total: 1000, file: 1000, outside: 1000}}, false, refused},
		{"as many likes as the fleet's spam", []video{{total: 1000, file: 1000, outside: 1000}}, true, added},
		{"again, beside undated likes", []video{{total: 10_000, file: 2000, inPeriod: 2000}}, false, warned},
		{"a second source", []video{{total: 200, file: 100, inPeriod: 100}}, false, warned},
		{"a second source, beside unlikes", []video{{total: 120, unlikes: 80, file: 100, inPeriod: 100}}, false, warned},
		{"a small source, after too many likes", []video{{total: 5100, file: 300, inPeriod: 5000}}, false, warned},
		{"a source of other favorites, after too many likes",
			[]video{{total: 200, file: 100, inPeriod: 200}, {total: 200, file: 200, inPeriod: 100}}, false, warned},
		{"a longer export, with other times", []video{{total: 5000, file: 5000, inPeriod: 4024}}, false, refused},
		{"a longer export, with the same times", []video{{total: 5000, file: 5000, known: 4024, inPeriod: 4024}}, false, added},
		{"a larger source, after too many likes", []video{{total: 1400, file: 1000, inPeriod: 800}}, false, warned},
		{"a larger source, after too many likes in other years",
			[]video{{total: 2800, file: 700, inPeriod: 500, outside: 2000}}, false, warned},
		{"too many likes, after a small source", []video{{total: 2800, file: 5000, inPeriod: 300}}, false, warned},
		{"a few likes at the cut-over", []video{{total: 1000, file: 990, inPeriod: 10}}, true, added},
	} {
		l, got := ledgerOf(tc.videos), added
		if l.doubles(!tc.first) {
			got = refused
		} else if l.overlap() > 0 {
			got = warned
		}
		if got != tc.verdict {
			t.Errorf("%s is %s, want %s", tc.name, got, tc.verdict)
		}
	}
}

func TestSnapshotsByTheTotals(t *testing.T) {
	for _, tc := range []struct {
		total, sum, highest int64
		want                bool
	}{
		{101, 201, 101, true},
		{140, 838, 140, true},
		{1000, 55_000, 200, true}, // last year's
		{201, 201, 101, false},
		{180, 201, 101, false},
		{5000, 201, 101, false},
		{5, 10, 2, false},     // half are taken back
		{5, 10, 10, false},    // a single count
		{3, 2000, 101, false}, // not imported
	} {
		var l ledger
		l.counts.totals, l.counts.sum, l.counts.highest = tc.total, tc.sum, tc.highest
		if l.isCumulative() != tc.want {
			t.Errorf("%+v is judged wrongly", tc)
		}
	}
}

package past

import "testing"

// video has the figures of one video, from which a ledger is summed.
type video struct {
	total, unlikes    int64
	file, known       int64
	inPeriod, outside int64 // the history's likes
	near              int64 // those of outside that are within some hours of the period
}

func ledgerOf(videos []video) (l ledger) {
	for _, v := range videos {
		l.totals += v.total
		l.unlikes += v.unlikes
		l.file += v.file
		l.known += v.known
		l.inPeriod.add(v.inPeriod, v.file)
		l.nearby.add(v.inPeriod+v.near, v.file)
		l.ever.add(v.inPeriod+v.outside, v.file)
	}
	return l
}

func TestRepeatedLikes(t *testing.T) {
	const refused, added = "refused", "added"
	const asks = "refused without --add"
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
		{"a resumed second source", []video{{total: 160, file: 100, known: 40, inPeriod: 100}}, false, asks},
		{"another year", []video{{total: 1000, file: 100, outside: 1000}}, false, added},
		{"one year of ten again", []video{{total: 1000, file: 100, inPeriod: 99, outside: 901}}, false, asks},
		{"a busy year again", []video{{total: 1000, file: 100, known: 30, inPeriod: 100, outside: 900}}, false, asks},
		{"the fleet's own likes again", []video{{total: 100, file: 100, inPeriod: 100}}, true, asks},
		{"the same likes in another year", []video{{total: 1000, file: 1000, outside: 1000}}, false, refused},
		{"as many likes as the fleet's spam", []video{{total: 1000, file: 1000, outside: 1000}}, true, added},
		{"again, beside undated likes", []video{{total: 10_000, file: 2000, inPeriod: 2000}}, false, asks},
		{"a second source", []video{{total: 200, file: 100, inPeriod: 100}}, false, asks},
		{"a second source, beside unlikes", []video{{total: 120, unlikes: 80, file: 100, inPeriod: 100}}, false, asks},
		{"a small source, after too many likes", []video{{total: 5100, file: 300, inPeriod: 5000}}, false, asks},
		{"a source of other favorites, after too many likes",
			[]video{{total: 200, file: 100, inPeriod: 200}, {total: 200, file: 200, inPeriod: 100}}, false, asks},
		{"a longer export, with other times", []video{{total: 5000, file: 5000, inPeriod: 4024}}, false, asks},
		{"a longer export, with the same times", []video{{total: 5000, file: 5000, known: 4024, inPeriod: 4024}}, false, added},
		{"a larger source, after too many likes", []video{{total: 1400, file: 1000, inPeriod: 800}}, false, asks},
		{"a larger source, after too many likes in other years",
			[]video{{total: 2800, file: 700, inPeriod: 500, outside: 2000}}, false, asks},
		{"too many likes, after a small source", []video{{total: 2800, file: 5000, inPeriod: 300}}, false, asks},
		{"an afternoon in another zone", []video{{total: 900, file: 100, outside: 400, near: 100}}, false, asks},
		{"the next day's log", []video{{total: 900, file: 100, outside: 400, near: 60}}, false, added},
		{"a rerun for the last window", []video{{total: 1003, file: 1001, known: 1000, inPeriod: 1002}}, false, added},
		{"a rerun, beside many clicks", []video{{total: 1101, file: 1001, known: 1000, inPeriod: 1100}}, false, asks},
		{"a few likes at the cut-over", []video{{total: 1000, file: 990, inPeriod: 10}}, true, added},
	} {
		l, got := ledgerOf(tc.videos), added
		if l.doubles(!tc.first) {
			got = refused
		} else if l.overlap(!tc.first) > 0 {
			got = asks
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

func TestUnreadColumnByTheTotals(t *testing.T) {
	for _, tc := range []struct {
		total, rows, sum int64
		want             bool
	}{
		{55, 3, 55, true},
		{40, 3, 55, true},   // some are taken back
		{5000, 3, 55, true}, // beside undated likes
		{2, 9, 2, true},     // most days have none
		{3, 3, 55, false},
		{10, 10, 15, false},
		{5000, 3, 1 << 40, false}, // ids
		{0, 9, 2, false},          // not imported
	} {
		var l ledger
		l.counts.totals = tc.total
		if l.fitsBetter(tc.sum, tc.rows) != tc.want {
			t.Errorf("%+v is judged wrongly", tc)
		}
	}
}

package offsetmeta

import (
	"os"
	"reflect"
	"strings"
	"testing"
	"time"
)

// recorded returns the metadata that each release has written.
func recorded(tb testing.TB) map[string][]string {
	text, err := os.ReadFile("testdata/offsets.txt")
	if err != nil {
		tb.Fatal(err)
	}
	all := make(map[string][]string)
	for _, line := range strings.Split(strings.TrimSpace(string(text)), "\n")[1:] {
		release, metadata, _ := strings.Cut(line, " ")
		all[release] = append(all[release], metadata)
	}
	return all
}

// Every note of a release is understood, and is written in the same way.
func TestOffsetsOfReleases(t *testing.T) {
	for release, all := range recorded(t) {
		for _, want := range all {
			noted := Parse(want)
			got := noted.String()
			if release == "3b7bb7e1" { // it names the fleet without a retention
				got = strings.Replace(got, " retention=", "", 1)
			}
			if got != want || noted.Foreign {
				t.Errorf("%s:\n got %s\nwant %s\nfrom %+v", release, got, want, noted)
			}
		}
	}
}

func TestEachNoteHasItsField(t *testing.T) {
	for metadata, want := range map[string]Offset{
		"admin= topic=":                            {},
		"admin= final=1500 topic=":                 {Final: time.UnixMilli(1500)},
		"admin= hold=12s crowded=9 topic=":         {Hold: new(12 * time.Second), Crowded: time.Unix(9, 0)},
		"admin= topic= bytes=-1,7 obstacle=policy": {Bytes: []int64{-1, 7}, Obstacle: "policy"},
		"admin= waits=12s topic=":                  {Waits: 12 * time.Second},
		"admin= keys=0s sent=0 topic=":             {Keys: new(time.Duration(0)), Sent: new(int64(0))},
		"admin= topic= trimmed=0":                  {Trim: Trim{Active: true}},
		"admin= topic= progress=100:7,60:0,61:5 trimmed=100 stalled=300,count": {Trim: Trim{
			Notes:  []Progress{{time.Unix(100, 0), 7}, {time.Unix(160, 0), 7}, {time.Unix(221, 0), 12}},
			Active: true, Until: time.Unix(100, 0), Stall: Stall{time.Unix(300, 0), CountBehind},
		}},
		"admin=:1 keys=1m30s sent=7 topic=0a COUNTER_B=5s COUNTER_A=#12 fleet=my+group%2C,i,r,l,1,5,10,, retention=-1 " +
			"lost=1,2,3,4,5,put-back lost=-62135596800,6,7,0,0,replaced behind=8 read=[::1]:2": {
			Admin: ":1", Keys: new(90 * time.Second), Sent: new(int64(7)), Topic: "0a",
			Same:  []Setting{Same("COUNTER_B", 5*time.Second), Same("COUNTER_A", "#12")},
			Fleet: Fleet{Group: "my group,", Ingestion: "i", Repartition: "r", Live: "l", Finals1: "1", Finals5: "5", Finals10: "10"},
			Losses: Losses{
				{Cause: PutBack, From: time.Unix(1, 0), To: time.Unix(2, 0), Noticed: time.Unix(3, 0), First: 4, Next: 5},
				{Cause: Replaced, To: time.Unix(6, 0), Noticed: time.Unix(7, 0)},
			},
			Retention: "-1", Behind: time.Unix(8, 0), Read: "[::1]:2",
		},
	} {
		if got := Parse(metadata); !reflect.DeepEqual(got, want) {
			t.Errorf("%s is parsed as %+v, want %+v", metadata, got, want)
		}
		if got := want.String(); got != metadata {
			t.Errorf("got %s, want %s", got, metadata)
		}
	}
}

func TestMetadataOfOthers(t *testing.T) {
	for name, tc := range map[string]struct {
		metadata string
		want     Offset
	}{
		"none":            {"", Offset{Foreign: true}},
		"another program": {"reset by sysadmin=ann", Offset{Foreign: true}},
		"malformed":       {"admin= keys=x sent= fleet=g,i lost=? behind=soon bytes=1,x crowded=now topic", Offset{}},
		"malformed trim":  {"admin= progress=100:7,60:-1 trimmed=soon stalled=300", Offset{}},
		"a later release": {"admin= new=0b topic=0a fleet=g,,,,,,,,,new", Offset{Topic: "0a", Fleet: Fleet{Group: "g"}}},
	} {
		if got := Parse(tc.metadata); !reflect.DeepEqual(got, tc.want) {
			t.Errorf("%s: got %+v, want %+v", name, got, tc.want)
		}
	}
}

// Notes are passed from one leader to the next, which must not change them.
func FuzzOffset(f *testing.F) {
	for _, all := range recorded(f) {
		for _, metadata := range all {
			f.Add(metadata)
		}
	}
	f.Fuzz(func(t *testing.T, metadata string) {
		written := Parse(metadata).String()
		if again := Parse(written); again.String() != written || again.Foreign {
			t.Errorf("%q is written as %q, and then as %q", metadata, written, again)
		}
	})
}

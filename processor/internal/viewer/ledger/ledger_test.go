package ledger_test

import (
	"cmp"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"distributed-counter/internal/format/pairs"
	"distributed-counter/likes"
	"distributed-counter/processor/internal/viewer/ledger"
)

type key struct{ viewer, video string }

// rows are committed rows.
type rows map[key]pairs.Row

func (m rows) Lookup(all []pairs.Row) error {
	for i, r := range all {
		if found, ok := m[key{r.Viewer, r.Video}]; ok {
			all[i] = found
		}
	}
	return nil
}

func (m rows) MostPairs(viewer string) (n int) {
	for k := range m {
		if k.viewer == viewer && k.video != "" {
			n++
		}
	}
	return n
}

func (m rows) Likes(viewer, after string, see func(pairs.Row) bool) error {
	all := slices.DeleteFunc(slices.Collect(maps.Values(m)), func(r pairs.Row) bool {
		return r.Viewer != viewer || pairs.CompareVideos(r.Video, after) <= 0
	})
	slices.SortFunc(all, func(a, b pairs.Row) int { return pairs.CompareVideos(a.Video, b.Video) })
	for _, r := range all {
		if !see(r) {
			break
		}
	}
	return nil
}

func (m rows) Scan(cursor []byte, n int, videos []string) (found []pairs.Row, next []byte, err error) {
	for _, r := range m.sorted() {
		if string(r.AppendKey(nil)) < string(cursor) {
			continue
		}
		if n--; n < 0 {
			return found, r.AppendKey(nil), nil
		}
		if slices.Contains(videos, r.Video) {
			found = append(found, r)
		}
	}
	return found, nil, nil
}

func (m rows) sorted() []pairs.Row {
	return slices.SortedFunc(maps.Values(m), func(a, b pairs.Row) int {
		return cmp.Or(cmp.Compare(a.Viewer, b.Viewer), cmp.Compare(a.Video, b.Video))
	})
}

func (m rows) apply(changed []pairs.Row) {
	for _, r := range changed {
		if m[key{r.Viewer, r.Video}] = r; !r.Exists {
			delete(m, key{r.Viewer, r.Video})
		}
	}
}

const owners = 2

// oracle applies one intent at a time, and purges at once.
type oracle struct {
	ledger.Config
	pairs      map[key]int64
	hour, used map[string]int64
	closed     map[string]bool
	parcels    map[[16]byte]int64 // the next one of each import; -1 after the last
	sums       map[ledger.Sum]int64
	forwards   []pairs.Intent
	outside    map[string]int64 // by video: likes that imports have put into the totals, less those that were erased
	shares     pairs.Shares
	unshared   map[string]int64 // by video: pairs that came without a share, less those that went without one
	added      int64
	dropped    pairs.Dropped
	erasing    map[string]*erasure
	bygone     map[string]int64 // by viewer: an hour of which a like was removed too late to matter to its limit
}

// erasure is one that has steps left.
type erasure struct {
	sent, newest, stepped int64
	left                  map[string]bool // videos
}

// erase takes a step of an erasure.
func (o *oracle) erase(e ledger.Entry) {
	now := o.erasing[e.Viewer]
	if now == nil || now.sent != e.Sent {
		now = &erasure{sent: cmp.Or(e.Sent, e.At), left: map[string]bool{}}
		for k, at := range o.pairs {
			if k.viewer == e.Viewer {
				now.left[k.video], now.newest = true, max(now.newest, at)
			}
		}
		o.erasing[e.Viewer], o.hour[e.Viewer], o.used[e.Viewer] = now, 0, 0
	} else if since := e.At - now.stepped; since >= 0 && since < pairs.ErasurePause.Milliseconds() {
		o.forwards = append(o.forwards, e.Intent)
		return
	}
	now.stepped = e.At
	left := slices.Sorted(maps.Keys(now.left))
	for _, video := range left[:min(len(left), o.Step)] {
		o.takeBack(key{e.Viewer, video}, e.At)
	}
	if len(now.left) == 0 {
		delete(o.erasing, e.Viewer)
	} else {
		o.forwards = append(o.forwards, pairs.Intent{Op: pairs.Erase, Viewer: e.Viewer, Sent: now.sent})
	}
}

// takeBack removes a like if an erasure has yet to do so.
func (o *oracle) takeBack(k key, at int64) {
	if e := o.erasing[k.viewer]; e != nil && e.left[k.video] {
		delete(e.left, k.video)
		delete(o.pairs, k)
		o.change(k.video, at, -1, likes.Clicked)
	}
}

// set adds a like, which is newer than all that are being erased.
func (o *oracle) set(k key, at int64) {
	if e := o.erasing[k.viewer]; e != nil {
		at = max(at, e.newest+1)
	}
	o.pairs[k] = at
}

func (o *oracle) drop(count *int64, at int64) {
	*count++
	o.dropped.Last = max(o.dropped.Last, at)
}

// change notes that a pair was set or removed. Until sums name their kind, that changes no share.
func (o *oracle) change(video string, at, sign int64, kind likes.Kind) {
	switch {
	case o.shares != "" || kind == likes.Imported:
		o.sum(video, at, sign, kind)
	case kind == likes.Clicked:
		o.sum(video, at, sign, likes.Other)
		fallthrough
	default:
		o.unshared[video] += sign
	}
}

func (o *oracle) sum(video string, at, sign int64, kind likes.Kind) {
	o.sums[ledger.Sum{Video: video, Pane: likes.PaneOf(at, o.Pane), Count: sign, Kind: kind}] += sign
}

// add adds a pair of a parcel, and reports whether it could.
func (o *oracle) add(r pairs.Row, at int64, kind likes.Kind) bool {
	o.takeBack(key{r.Viewer, r.Video}, at)
	_, has := o.pairs[key{r.Viewer, r.Video}]
	if has || o.closed[r.Video] || pairs.Owner(r.Viewer, owners) != 0 {
		return false
	}
	if o.full(r.Viewer) {
		o.drop(&o.dropped.Total, at)
		return false
	}
	o.set(key{r.Viewer, r.Video}, r.At)
	o.added++
	o.change(r.Video, at, 1, kind)
	return true
}

func (o *oracle) full(viewer string) bool {
	n := 0
	for k := range o.pairs {
		if k.viewer == viewer {
			n++
		}
	}
	return n >= o.MaxPairs
}

func (o *oracle) apply(e ledger.Entry) {
	k := key{e.Viewer, e.Video}
	o.takeBack(k, e.At)
	o.takeBack(key{e.Viewer, e.To}, e.At)
	liked, has := o.pairs[k]
	if has && (e.Op == pairs.Unlike || e.Op == pairs.Move) && liked <= e.At-2*3_600_000 && liked/3_600_000 == o.hour[e.Viewer] {
		o.bygone[e.Viewer] = o.hour[e.Viewer]
	}
	switch {
	case e.Viewer != "" && pairs.Owner(e.Viewer, owners) != 0:
		e.Sent = e.At
		o.forwards = append(o.forwards, e.Intent)
	case e.Op == pairs.Like && (has || o.closed[e.Video]):
	case e.Op == pairs.Like && o.full(e.Viewer):
		o.drop(&o.dropped.Total, e.At)
	case e.Op == pairs.Like && e.ByServer:
		o.set(k, e.At)
		o.change(e.Video, e.At, 1, likes.Clicked)
	case e.Op == pairs.Like:
		if h := e.At / 3_600_000; h > o.hour[e.Viewer] {
			o.hour[e.Viewer], o.used[e.Viewer] = h, 0
		}
		if o.PerHour == 0 || o.used[e.Viewer] < int64(o.PerHour) {
			if e.At/3_600_000 == o.hour[e.Viewer] {
				o.used[e.Viewer]++
			}
			o.set(k, e.At)
			o.change(e.Video, e.At, 1, likes.Clicked)
		} else {
			o.drop(&o.dropped.Hourly, e.At)
		}
	case e.Op == pairs.Unlike && has && e.Chore.Kind == likes.Other:
		delete(o.pairs, k)
		o.change(e.Video, e.At, -1, likes.Clicked)
	case e.Op == pairs.Unlike && has && o.pairs[k] <= e.Chore.Until:
		delete(o.pairs, k)
		o.change(e.Video, e.At, -1, e.Chore.Kind)
	case e.Op == pairs.Move && has && !o.closed[e.To]:
		if _, both := o.pairs[key{e.Viewer, e.To}]; !both {
			o.pairs[key{e.Viewer, e.To}] = o.pairs[k]
			o.change(e.To, e.At, 1, likes.Imported)
		}
		delete(o.pairs, k)
		o.change(e.Video, e.At, -1, likes.Imported)
	case e.Op == pairs.Erase:
		o.erase(e)
	case e.Op == pairs.Close:
		o.closed[e.Video] = true
		for k := range o.pairs {
			if k.video == e.Video {
				delete(o.pairs, k)
				if now := o.erasing[k.viewer]; now != nil {
					delete(now.left, k.video)
				}
				o.outside[e.Video]--
				o.unshared[e.Video]--
			}
		}
	case e.Op == pairs.Open:
		delete(o.closed, e.Video)
	case e.Op == pairs.Share && o.shares == "":
		o.shares = pairs.Since
	case e.Op == pairs.Add:
		for _, r := range e.Parcel.Rows {
			if !e.Parcel.KeepTotals {
				o.add(r, e.At, cmp.Or(e.Chore.Kind, likes.Imported))
			} else if o.add(r, e.At, likes.Moved) {
				o.outside[r.Video]++
			}
		}
	case e.Op == pairs.Import && o.parcels[e.Parcel.ID] == e.Parcel.Seq:
		if o.parcels[e.Parcel.ID]++; e.Parcel.Last {
			o.parcels[e.Parcel.ID] = -1
		}
		for _, r := range e.Parcel.Rows {
			if o.closed[r.Video] {
				continue
			}
			o.outside[r.Video]++
			if !o.add(r, e.At, likes.Moved) {
				o.sum(r.Video, e.At, -1, likes.Other)
			}
		}
	}
}

var videos = []string{"cat", "dog", "eel", "fox"}

// viewers are three of partition 0, and one of partition 1.
var viewers = func() (all []string) {
	for i := 0; len(all) < 4; i++ {
		if v := fmt.Sprint("v", i); int(pairs.Owner(v, owners)) == len(all)/3 {
			all = append(all, v)
		}
	}
	return all
}()

func drawEntries(t *rapid.T) []ledger.Entry {
	viewer, video := rapid.SampledFrom(viewers), rapid.SampledFrom(videos)
	entries, at := make([]ledger.Entry, rapid.IntRange(0, 120).Draw(t, "entries")), int64(1e12)
	for i := range entries {
		in := pairs.Intent{Op: pairs.Op(rapid.SampledFrom([]byte("+m-+ac+oi+x+-a+m+os\x00")).Draw(t, "op"))}
		switch in.Op {
		case pairs.Like, pairs.Unlike:
			in.Viewer, in.Video = viewer.Draw(t, "viewer"), video.Draw(t, "video")
		case pairs.Move:
			two := rapid.Permutation(videos).Draw(t, "videos")
			in.Viewer, in.Video, in.To = viewer.Draw(t, "viewer"), two[0], two[1]
		case pairs.Erase:
			in.Viewer = viewer.Draw(t, "viewer")
		case pairs.Close, pairs.Open:
			in.Video = video.Draw(t, "video")
		case pairs.Import, pairs.Add:
			in.Parcel = &pairs.Parcel{
				ID: [16]byte{rapid.ByteRange(0, 2).Draw(t, "id")}, Seq: rapid.Int64Range(0, 2).Draw(t, "seq"), Last: rapid.Bool().Draw(t, "last"),
				KeepTotals: in.Op == pairs.Add && rapid.Bool().Draw(t, "keep totals"),
			}
			for range rapid.IntRange(0, 4).Draw(t, "rows") {
				in.Parcel.Rows = append(in.Parcel.Rows, pairs.Row{Viewer: viewer.Draw(t, "viewer"), Video: video.Draw(t, "video"), At: rapid.SampledFrom([]int64{int64(i), int64(i), at}).Draw(t, "liked"), Exists: true})
			}
		}
		in.ByServer = in.Op == pairs.Like && rapid.IntRange(0, 3).Draw(t, "by server") == 3
		if (in.Op == pairs.Unlike || in.Op == pairs.Add) && rapid.Bool().Draw(t, "chore") {
			in.Chore.Kind = rapid.SampledFrom([]likes.Kind{likes.Clicked, likes.Imported}).Draw(t, "kind")
			in.Chore.Until = entries[rapid.IntRange(0, i).Draw(t, "saw")].At
		}
		at += rapid.SampledFrom([]int64{0, 1, 40_000, 2_000_000, -1_000_000}).Draw(t, "pause")
		entries[i] = ledger.Entry{Intent: in, Offset: int64(i), At: at}
	}
	return entries
}

// kafka is what the transactions of one partition have committed.
type kafka struct {
	changelog []transaction
	rows      rows
	sums      map[ledger.Sum]int64
	forwards  []pairs.Intent
	mark      int64 // on the last sum
	intents   []ledger.Entry
}

type transaction struct {
	rows     []pairs.Row
	position []byte
}

func (k *kafka) commit(l *ledger.Ledger) {
	c := l.Changes()
	k.changelog = append(k.changelog, transaction{slices.Clone(c.Rows), c.Position.Encode()})
	k.rows.apply(c.Rows)
	for _, s := range c.Sums {
		k.sums[ledger.Sum{Video: s.Video, Pane: s.Pane, Count: min(max(s.Count, -1), 1), Kind: s.Kind}] += s.Count
		k.mark = c.Position.Next
	}
	k.forwards = append(k.forwards, c.Forwards...)
	for _, in := range c.Forwards {
		if pairs.Owner(in.Viewer, c.Position.Owners) == c.Position.Partition {
			k.intents = append(k.intents, ledger.Entry{Intent: in, Offset: int64(len(k.intents)), At: k.intents[len(k.intents)-1].At + 2000})
		}
	}
	l.Committed()
}

// restart returns the ledger of a task that finds only the first n transactions in the changelog.
func (k *kafka) restart(t *rapid.T, cfg ledger.Config, n int) *ledger.Ledger {
	k.changelog, k.rows = k.changelog[:n], rows{}
	for _, txn := range k.changelog {
		k.rows.apply(txn.rows)
	}
	pos, err := pairs.ParsePosition(k.changelog[n-1].position)
	must(t, err)
	l := ledger.New(cfg, pos, k.rows)
	l.Replay(ledger.Replay{Next: k.mark, Until: 1e15})
	return l
}

func must(t rapid.TB, err error) {
	if err != nil {
		t.Fatal(err)
	}
}

// However intents are cut into transactions, and whatever crashes or is lost, the result is that of the oracle.
func TestAgainstOracle(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		cfg := ledger.Config{Pane: time.Minute, PerHour: rapid.IntRange(0, 3).Draw(t, "per hour"), MaxPairs: rapid.IntRange(1, 4).Draw(t, "most")}
		switch rapid.SampledFrom([]string{"all tallies", "all reviews", "some reviews"}).Draw(t, "tallies") {
		case "all reviews": // which come in time for any limit
			cfg.Few, cfg.Draw = min(cmp.Or(cfg.PerHour, 4), cfg.MaxPairs), func() bool { return true }
		case "some reviews": // so the limits are out of reach
			cfg.PerHour, cfg.MaxPairs = 0, len(videos)+1
			cfg.Few, cfg.Draw = rapid.IntRange(1, 4).Draw(t, "few"), func() bool { return rapid.Bool().Draw(t, "review") }
		}
		cfg.Step = rapid.SampledFrom([]int{1, 1, 2, 4}).Draw(t, "step")
		entries, lossy := drawEntries(t), rapid.Bool().Draw(t, "lossy")
		first := pairs.Position{Owners: owners, Shares: rapid.SampledFrom([]pairs.Shares{pairs.Always, ""}).Draw(t, "shares")}
		k := &kafka{changelog: []transaction{{position: first.Encode()}}, sums: map[ledger.Sum]int64{}}
		l := k.restart(t, cfg, 1)
		arrive := func(n int) { // so the steps of erasures come between the other intents
			for ; n > 0 && len(entries) > 0; n, entries = n-1, entries[1:] {
				entries[0].Offset = int64(len(k.intents))
				k.intents = append(k.intents, entries[0])
			}
		}
		apply := func(most int) {
			arrive(max(0, int(l.Mark().Next)+most-len(k.intents)))
			rest := k.intents[l.Mark().Next:]
			_, err := l.Apply(rest[:min(most, len(rest))], 5)
			must(t, err)
		}
		for _, step := range rapid.SliceOfN(rapid.SampledFrom([]byte("acapacpxal")), 0, 80).Draw(t, "steps") {
			switch {
			case step == 'a':
				apply(rapid.IntRange(1, 12).Draw(t, "n"))
			case step == 'c':
				k.commit(l)
			case step == 'p' && l.Purging():
				must(t, l.Purge(rapid.IntRange(1, 6).Draw(t, "n")))
			case step == 'x':
				l = k.restart(t, cfg, len(k.changelog))
			case step == 'l' && lossy:
				l = k.restart(t, cfg, max(1, len(k.changelog)-rapid.IntRange(1, 5).Draw(t, "lost")))
			}
		}
		for l.Dirty() || l.Purging() || len(entries) > 0 || l.Mark().Next < int64(len(k.intents)) {
			if apply(rapid.SampledFrom([]int{3, 10, ledger.MaxEntries}).Draw(t, "n")); l.Purging() {
				must(t, l.Purge(3))
			}
			k.commit(l)
		}

		o := &oracle{
			Config: cfg, pairs: map[key]int64{}, hour: map[string]int64{}, used: map[string]int64{}, closed: map[string]bool{},
			parcels: map[[16]byte]int64{}, sums: map[ledger.Sum]int64{}, outside: map[string]int64{},
			shares: first.Shares, unshared: map[string]int64{}, erasing: map[string]*erasure{}, bygone: map[string]int64{},
		}
		for _, e := range k.intents {
			o.apply(e)
		}
		k.compare(t, o, l.Changes().Position)
		// A forward after the last sum has no mark, so a replay repeats it.
		if !lossy && !slices.Equal(k.forwards, o.forwards) {
			t.Errorf("forwards are %v, want %v", k.forwards, o.forwards)
		}
	})
}

func (k *kafka) compare(t *rapid.T, o *oracle, pos pairs.Position) {
	got, ofViewer, balance := map[key]int64{}, map[string]int32{}, maps.Clone(o.outside)
	shares := maps.Clone(o.unshared)
	for at, r := range k.rows {
		if r.IsTally() {
			ofViewer[r.Viewer] -= r.Pairs
		} else {
			got[at] = r.At
			ofViewer[r.Viewer]++
			balance[r.Video]--
			shares[r.Video]--
		}
	}
	if !maps.Equal(got, o.pairs) || pos.Pairs != int64(len(got)) {
		t.Errorf("the pairs are %v, and the position says %d; want %v", got, pos.Pairs, o.pairs)
	}
	if !maps.Equal(k.sums, o.sums) {
		t.Errorf("the sums are %v, want %v", k.sums, o.sums)
	}
	for s, n := range k.sums {
		if s.Kind != likes.Moved {
			balance[s.Video] += n
		}
		if s.Kind != likes.Other {
			shares[s.Video] += n
		}
	}
	if len(pos.Erasing)+len(o.erasing) > 0 || pos.Dropped != o.dropped {
		t.Errorf("the position is %+v, want no erasure, and the dropped likes %+v", pos, o.dropped)
	}
	if pos.Shares != o.shares || pos.Added != o.added {
		t.Errorf("the position is %+v, want the shares %q and %d added pairs", pos, o.shares, o.added)
	}
	for _, video := range videos {
		if balance[video] != 0 || shares[video] != 0 {
			t.Errorf("the total of %s exceeds its pairs by %d, and the share by %d", video, balance[video], shares[video])
		}
		if closed := slices.Contains(pos.Closed, pairs.Closed{Video: video, Purged: true}); closed != o.closed[video] {
			t.Errorf("%s is closed and purged: %v, want %v", video, closed, o.closed[video])
		}
	}
	for _, v := range viewers {
		tally, has := k.rows[key{viewer: v}]
		if has && ofViewer[v] != 0 || !has && ofViewer[v] > 0 && (o.Few == 0 || o.shares == "") {
			t.Errorf("the tally of %s is off by %d pairs", v, ofViewer[v])
		}
		used := int64(0) // in the hour of the viewer's latest click
		if tally.At/3_600_000 == o.hour[v] {
			used = int64(tally.Used)
		}
		for at, liked := range got {
			if !has && at.viewer == v && o.hour[v] > 0 && liked/3_600_000 == o.hour[v] {
				used++
			}
		}
		if used != o.used[v] && o.hour[v] > o.bygone[v] && o.PerHour > 0 {
			t.Errorf("%s has used %d likes, want %d; the tally is %v", v, used, o.used[v], tally)
		}
	}
}

func like(viewer, video string) ledger.Entry {
	return ledger.Entry{Op: pairs.Like, Viewer: viewer, Video: video}
}

func newLedger(committed rows) *ledger.Ledger {
	return ledger.New(ledger.Config{Pane: time.Minute, MaxPairs: pairs.MaxPairs}, pairs.Position{Owners: 1}, committed)
}

// With the default limits, viewers with few pairs cost no tally, and the others stop exactly at each limit.
func TestSparingKeepsTheLimits(t *testing.T) {
	const hour, perHour, most = 3_600_000, 1000, 2500
	k := &kafka{rows: rows{}, sums: map[ledger.Sum]int64{}}
	cfg := ledger.Config{Pane: time.Minute, PerHour: perHour, MaxPairs: most}.Sparing(rand.New(rand.NewPCG(1, 2)).IntN)
	l := ledger.New(cfg, pairs.Position{Owners: 1, Shares: pairs.Always}, k.rows)
	click := func(viewer string, at int64, n int) (liked int) {
		for i := range n {
			e := like(viewer, fmt.Sprint(at, "-", i))
			e.At = at
			_, err := l.Apply([]ledger.Entry{e}, 1<<20)
			must(t, err)
		}
		defer k.commit(l)
		return l.Changes().Results[ledger.Liked]
	}
	for i := range 20 {
		viewer := fmt.Sprint("calm", i)
		if liked := click(viewer, hour, 99); liked != 99 || k.rows[key{viewer: viewer}].Exists {
			t.Fatalf("after %d of 99 likes, the tally is %v, want none", liked, k.rows[key{viewer: viewer}])
		}
	}
	for i := range 5 {
		for h, want := range []int{perHour, perHour, most - 2*perHour} {
			if liked := click(fmt.Sprint("eager", i), int64(1+h)*hour, perHour+50); liked != want {
				t.Fatalf("%d likes count in hour %d, want %d", liked, h, want)
			}
		}
	}
}

// Taking back a like of this hour does not free it for the limit. An older one needs no tally for that.
func TestOnlyRecentUnlikesNeedATally(t *testing.T) {
	const hour = 3_600_000
	for later, want := range map[int64]bool{hour / 2: true, 3 * hour: false} {
		k := &kafka{rows: rows{}, sums: map[ledger.Sum]int64{}}
		cfg := ledger.Config{Pane: time.Minute, MaxPairs: 1000, Few: 100, Draw: func() bool { return false }}
		l := ledger.New(cfg, pairs.Position{Owners: 1, Shares: pairs.Always}, k.rows)
		liked, unliked := like("ann", "cat"), like("ann", "cat")
		liked.At, unliked.At, unliked.Op = hour, hour+later, pairs.Unlike
		_, err := l.Apply([]ledger.Entry{liked, unliked}, 100)
		must(t, err)
		if k.commit(l); k.rows[key{viewer: "ann"}].Exists != want {
			t.Errorf("after %d ms, the rows are %v; want a tally: %v", later, k.rows, want)
		}
	}
}

// An intent that has taken the offset of a lost one is counted, although an old mark covers that offset.
func TestReplayLeavesOutLaterIntents(t *testing.T) {
	l := newLedger(rows{})
	l.Replay(ledger.Replay{Next: 10, Epoch: 1, Until: 100})
	entries := []ledger.Entry{like("a", "old"), like("a", "epoch"), like("a", "time")}
	entries[1].Epoch, entries[2].At = 2, 101
	_, err := l.Apply(entries, 100)
	must(t, err)
	if got, want := l.Changes().Sums, []ledger.Sum{{Video: "epoch", Count: 1}, {Video: "time", Count: 1}}; !slices.Equal(got, want) {
		t.Errorf("the sums are %v, want %v", got, want)
	}
}

// An erasure that a resize has delayed spares only later likes. Without those, no row may keep the viewer's id.
func TestForwardedErasureSparesOnlyLaterLikes(t *testing.T) {
	for later, want := range map[pairs.Op][]string{pairs.Like: {"", "dog"}, pairs.Unlike: nil} {
		k := &kafka{rows: rows{}, sums: map[ledger.Sum]int64{}}
		l := newLedger(k.rows)
		click := pairs.Intent{Op: later, Viewer: "ann", Video: "dog", Sent: 2}
		erasure := ledger.Entry{Op: pairs.Erase, Viewer: "ann", Sent: 1}
		erasure.YieldTo(click)
		for _, e := range []ledger.Entry{like("ann", "cat"), {Intent: click}, erasure} {
			_, err := l.Apply([]ledger.Entry{e}, 100)
			must(t, err)
			k.commit(l)
		}
		var got []string // a tally has no video
		for _, r := range k.rows.sorted() {
			got = append(got, r.Video)
		}
		if !slices.Equal(got, want) {
			t.Errorf("after a later %q, rows remain for the videos %q, want %q", later, got, want)
		}
	}
}

// A full list of imports forgets its oldest finished import, or the oldest of all if none has finished.
func TestListOfImportsIsBounded(t *testing.T) {
	for finished, forgotten := range map[int]int{7: 7, -1: 0} {
		l := newLedger(rows{})
		var want []pairs.Imported
		for i := range pairs.MaxImports + 1 {
			p := &pairs.Parcel{ID: [16]byte{byte(i)}, Last: i == finished}
			_, err := l.Apply([]ledger.Entry{{Op: pairs.Import, Parcel: p}}, 100)
			must(t, err)
			if i != forgotten {
				want = append(want, pairs.Imported{ID: fmt.Sprintf("%x", p.ID), Parcels: 1})
			}
		}
		if got := l.Changes().Position.Imports; !slices.Equal(got, want) {
			t.Errorf("the position has %d imports, want %d, without import %d: %v", len(got), len(want), forgotten, got)
		}
	}
}

// Clicks on one pair need no more rows, but their sum must stay within what a record can count.
func TestSumsFitIntoRecords(t *testing.T) {
	l, entries := newLedger(rows{}), slices.Repeat([]ledger.Entry{like("a", "cat")}, ledger.MaxEntries)
	for i := 1; i < len(entries); i += 2 {
		entries[i].Op = pairs.Unlike
	}
	for n := 0; !l.Full(1000); n += len(entries) {
		if _, err := l.Apply(entries, 1000); err != nil || n > likes.MaxCount {
			t.Fatalf("the ledger is not full after %d intents: %v", n, err)
		}
	}
}

func BenchmarkApply(b *testing.B) {
	entries := make([]ledger.Entry, 8*ledger.MaxEntries)
	for i := range entries {
		entries[i] = like(fmt.Sprintf("%036d", i), fmt.Sprintf("%036d", i%1000))
	}
	l := newLedger(rows{})
	for b.Loop() {
		for part := range slices.Chunk(entries, ledger.MaxEntries) {
			_, err := l.Apply(part, 1<<20)
			must(b, err)
		}
		l.Changes()
		l.Committed()
	}
	b.ReportMetric(float64(b.Elapsed())/float64(b.N*len(entries)), "ns/intent")
}

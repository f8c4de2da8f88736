package window_test

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"distributed-counter/likes"
	"distributed-counter/processor/window"
)

var storyIdentity = window.Identity{Group: "g", Pane: time.Minute}

// story holds the state on which the commands of a test script act: combiners, their batches, and counters.
type story struct {
	partitions []*storyCombiner
	log        [][]byte
	committed  []*window.Chunk
	members    map[string]*storyMember
}

type storyCombiner struct {
	task      *window.Combiner
	committed window.IngestionPosition
	keyed     map[int64]keyRecord // likes with idempotency keys, by offset; restart reloads the keys from here
}

type storyMember struct {
	counter  *window.Counter
	store    *shelf
	followed int // the number of committed chunks that the member has written or followed
}

func newStory() *story { return &story{members: map[string]*storyMember{}} }

// run runs one line and returns what it prints.
func (s *story) run(line string) string {
	words := strings.Fields(line)
	var out string
	var err error
	if words[0] == "ingestion" {
		out, err = s.runCombiner(words[1:])
	} else {
		name := "A"
		if len(words[0]) == 1 {
			name, words = words[0], words[1:]
		}
		out, err = s.runMember(s.member(name), words)
	}
	if err != nil {
		out += "error: " + err.Error() + "\n"
	}
	return out
}

func (s *story) member(name string) *storyMember {
	m := s.members[name]
	if m == nil {
		m = &storyMember{store: newShelf(), counter: window.NewCounter(s.position(0))}
		s.members[name] = m
	}
	return m
}

// position returns the position after the given number of committed chunks.
func (s *story) position(chunks int) window.Position {
	if chunks == 0 {
		return window.Position{Identity: storyIdentity, Published: never, At: window.Progress{Frontier: never}}
	}
	return s.committed[chunks-1].Position
}

func (s *story) runCombiner(words []string) (string, error) {
	n, err := strconv.Atoi(words[0])
	if err != nil || len(words) < 2 {
		return "", errors.New("expected: ingestion S like|idle|flush|abort")
	}
	for len(s.partitions) <= n {
		p := &storyCombiner{committed: window.IngestionPosition{Identity: storyIdentity}, keyed: map[int64]keyRecord{}}
		s.partitions = append(s.partitions, p)
		s.restart(p, len(s.partitions)-1)
	}
	p := s.partitions[n]
	switch words[1] {
	case "like":
		return p.addLikes(words[2:])
	case "idle":
		ms, err := parseClock(words[2])
		p.task.AdvanceWatermark(ms)
		return "", err
	case "abort":
		p.task.Flush(1)
		s.restart(p, n)
		return fmt.Sprintf("ingestion %d starts again at offset %d\n", n, p.task.Next()), nil
	case "flush":
		of := len(s.partitions)
		if len(words) > 2 {
			if _, err := fmt.Sscanf(words[2], "of=%d", &of); err != nil {
				return "", err
			}
		}
		commit := p.task.Flush(of)
		p.committed = commit.Position
		var out strings.Builder
		for _, b := range commit.Batches[0] {
			out.WriteString(drawBatch(len(s.log), b))
			s.log = append(s.log, b)
		}
		return out.String(), nil
	}
	return "", fmt.Errorf("unknown command %q", words[1])
}

func (s *story) restart(p *storyCombiner, n int) {
	p.task = window.NewCombiner(window.CombinerConfig{
		IngestionPartition: n, RepartitionPartitions: 1, Grace: 5 * time.Second,
		Keys: window.KeyConfig{Window: 2 * time.Minute, Most: 3},
	}, p.committed)
	for offset := p.task.KeysFrom(); offset < p.task.Next(); offset++ {
		if r, ok := p.keyed[offset]; ok {
			rememberKey(p.task, offset, r.at, r.video, &likes.Headers{Key: r.sent})
		}
	}
}

// addLikes adds the likes that the given words describe, such as
// "cat@00:30 x2 dog@00:31 cat@00:32 x-1 dog@00:33 key=a". The comment of TestScripts explains the notation.
func (p *storyCombiner) addLikes(words []string) (string, error) {
	task, out := p.task, ""
	for i, word := range words {
		id, at, found := strings.Cut(word, "@")
		if !found {
			continue // this word is xN or key=K, and belongs to the previous word
		}
		ms, err := parseClock(at)
		if err != nil {
			return out, err
		}
		n := 1
		if i+1 < len(words) {
			_, _ = fmt.Sscanf(words[i+1], "x%d", &n)
		}
		value := []byte(strings.ReplaceAll(id, `\t`, "\t"))
		if i+1 < len(words) && strings.HasPrefix(words[i+1], "key=") {
			offset, key := task.Next(), []byte(words[i+1][len("key="):])
			if err := task.AddLikes(offset, ms, value, &likes.Headers{Key: key}); err != nil {
				out += fmt.Sprintf("%s key=%s: %v\n", word, key, err)
			}
			p.keyed[offset] = keyRecord{at: ms, video: id, sent: key}
			continue
		}
		for range n {
			if err := task.Add(task.Next(), ms, value); err != nil {
				out += fmt.Sprintf("dead letter: %v\n", err)
			}
		}
		if n < 0 {
			if err := task.AddLikes(task.Next(), ms, value, &likes.Headers{Count: int64(n)}); err != nil {
				out += fmt.Sprintf("dead letter: %v\n", err)
			}
		}
	}
	return out, nil
}

func (s *story) runMember(m *storyMember, words []string) (string, error) {
	switch words[0] {
	case "fold":
		return s.fold(m, number(words, len(s.log)))
	case "plan", "publish", "commit":
		return s.publish(m, words[0], number(words, 100))
	case "running":
		running, err := m.counter.TakeRunning(m.store, number(words, 1))
		return drawRunning(running), err
	case "follow":
		return s.follow(m, number(words, len(s.committed))), nil
	case "crash":
		if len(words) > 1 { // the command "crash lost" also loses the store
			m.store = newShelf()
			for _, chunk := range s.committed[:m.followed] {
				m.store.put(chunk)
			}
		}
		m.counter = window.NewCounter(s.position(m.followed))
		return fmt.Sprintf("starts again at offset %d\n", m.counter.Next()), nil
	case "forget":
		return s.forget(m, number(words, 1)), nil
	case "show":
		return m.counter.String(), nil
	case "skip":
		at := m.counter.Next() + 1
		_, err := m.counter.Fold(at, s.log[at])
		return "", err
	case "foreign":
		p := window.IngestionPosition{Identity: storyIdentity}
		p.Pane = time.Second
		task := window.NewCombiner(window.CombinerConfig{RepartitionPartitions: 1}, p)
		task.AdvanceWatermark(0)
		_, err := m.counter.Fold(m.counter.Next(), task.Flush(1).Batches[0][0])
		return "", err
	}
	return "", fmt.Errorf("unknown command %q", words[0])
}

// forget makes the changelog lose the last n chunks. Only their final counts remain.
func (s *story) forget(m *storyMember, n int) string {
	kept := len(s.committed) - n
	pos := s.position(kept)
	for _, chunk := range s.committed[kept:] {
		for _, p := range chunk.Panes {
			for _, f := range p.Finals {
				pos.SkipFinals(f.Window, p.Pane, f.ID)
			}
		}
	}
	s.committed = s.committed[:kept]
	m.followed, m.store = kept, newShelf()
	for _, chunk := range s.committed {
		m.store.put(chunk)
	}
	m.counter = window.NewCounter(pos)
	return fmt.Sprintf("starts again at offset %d\n", m.counter.Next())
}

func number(words []string, otherwise int) int {
	if len(words) > 1 {
		if n, err := strconv.Atoi(strings.TrimPrefix(words[1], "limit=")); err == nil {
			return n
		}
	}
	return otherwise
}

func (s *story) fold(m *storyMember, n int) (string, error) {
	var sum window.Count
	from, before := m.counter.Next(), m.counter.Frontier()
	for ; n > 0 && m.counter.Next() < int64(len(s.log)); n-- {
		f, err := m.counter.Fold(m.counter.Next(), s.log[m.counter.Next()])
		if err != nil {
			return "", err
		}
		sum.Likes += f.Likes
		sum.Late += f.Late
		sum.Unlikes += f.Unlikes
	}
	out := fmt.Sprintf("folded %d-%d: %v\n", from, m.counter.Next()-1, sum)
	if f := m.counter.Frontier(); f != before {
		out += "frontier " + paneClock(f) + "\n"
	}
	return out, nil
}

// follow applies to member m at most n chunks that other members have committed.
func (s *story) follow(m *storyMember, n int) string {
	for ; n > 0 && m.followed < len(s.committed); n-- {
		chunk := s.committed[m.followed]
		m.followed++
		m.store.put(chunk)
		m.counter.Follow(chunk.Position)
	}
	return drawPosition(m.counter.Position())
}

func (s *story) publish(m *storyMember, how string, limit int) (string, error) {
	chunk, err := m.counter.Plan(m.store, limit)
	if chunk == nil || err != nil {
		return "nothing is due\n", err
	}
	out := drawPart(chunk)
	if how == "plan" {
		return out, nil
	}
	s.committed = append(s.committed, copyOf(chunk))
	m.followed = len(s.committed)
	if how == "commit" {
		return out, nil
	}
	m.store.put(chunk)
	m.counter.Apply(chunk)
	return out, nil
}

// copyOf returns a copy of a chunk's panes and position. The copy stays valid after Apply.
func copyOf(chunk *window.Chunk) *window.Chunk {
	c := &window.Chunk{Position: chunk.Position}
	for _, p := range chunk.Panes {
		own := window.ChunkPane{Pane: p.Pane}
		for _, f := range p.Finals {
			f.ID = strings.Clone(f.ID)
			own.Finals = append(own.Finals, f)
		}
		for _, v := range p.Values {
			own.Values = append(own.Values, window.Value{ID: strings.Clone(v.ID), Video: v.Video})
		}
		c.Panes = append(c.Panes, own)
	}
	return c
}

func paneClock(p likes.Pane) string {
	if p == never {
		return "never"
	}
	return clock(int64(p) * storyIdentity.Pane.Milliseconds())
}

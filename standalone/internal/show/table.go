package show

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"os"
	"strings"
	"sync"
	"time"

	"golang.org/x/term"

	"distributed-counter/internal/kafka/follow"
	"distributed-counter/internal/terminal"
	"distributed-counter/likes"
)

// Table shows running counts on a terminal, as a table that is updated in place.
type Table struct {
	Terminal *os.File
	Source   follow.Source // where the running counts are read; its fields Topics and From are ignored
	Topics   likes.Topics
	Titles   map[likes.VideoID]string
	// Head returns the lines above the table. It is called for each update.
	Head func() []string
	// Log, if not nil, collects log lines, which would otherwise disturb the
	// table. The newest lines are shown below the table. Before [Table.Run] returns, it
	// writes out all lines that Log has kept.
	Log *Tail
}

const (
	drawsPerSecond = 4
	recentRunning  = 5000 // at startup, Run reads at most this many earlier records per partition
	logLines       = 3    // at most this many log lines are shown below the table
	logStays       = 20 * time.Second
	lastLines      = 11 // at most this many lines of the table stay on the terminal after Run returns
)

// The table assumes this size if the terminal reports a size of 0, as the terminals of some containers do.
const usualWidth, usualHeight = 80, 24

// Escape sequences.
const (
	enter     = "\x1b[?1049h\x1b[?25l\x1b[?7l" // alternate screen, no cursor, no wrapping
	leave     = "\x1b[?7h\x1b[?25h\x1b[?1049l" // undoes the sequence above
	home      = "\x1b[H"
	clearLine = "\x1b[K" // to the end of the line
	clearRest = "\x1b[J" // to the end of the screen
	dim       = "\x1b[2m"
	undim     = "\x1b[0m"
)

// Run shows the table until ctx ends. Then it restores the terminal and leaves the
// last counts on the screen. The table adapts to changes of the terminal's size.
func (t *Table) Run(ctx context.Context) error {
	var mu sync.Mutex // guards board
	board := newBoard(t.Titles)
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	followed := make(chan error, 1)
	go func() {
		from := t.Source
		from.Topics, from.From = []string{t.Topics.Live}, follow.Recent(recentRunning)
		followed <- follow.Follow(ctx, from, t.Topics, func(e follow.Event) {
			if e.Live != nil {
				mu.Lock()
				defer mu.Unlock()
				board.Update(e.Live)
			}
		})
	}()
	if _, err := t.Terminal.WriteString(enter); err != nil {
		stop()
		<-followed //nolint:errcheck // it was canceled
		return fmt.Errorf("draw table: %w", err)
	}
	var last []string // the table as it was drawn last, without the lines from Head and Log
	defer func() { t.restore(last) }()
	tick := time.NewTicker(time.Second / drawsPerSecond)
	defer tick.Stop()
	for {
		width, height, err := term.GetSize(int(t.Terminal.Fd()))
		if err == nil {
			width, height = cmp.Or(width, usualWidth), cmp.Or(height, usualHeight)
			mu.Lock()
			// The terminal's last column stays empty. If a character were written there, the
			// cursor would stay on that character, and clearLine would delete it.
			screen := t.screen(board, max(1, width-1), height)
			last = board.Draw(max(1, width-1), lastLines, time.Now())
			mu.Unlock()
			_, err = t.Terminal.Write(screen)
		}
		if err != nil {
			stop()
			<-followed //nolint:errcheck // it was canceled
			return fmt.Errorf("draw table: %w", err)
		}
		select {
		case <-tick.C:
		case err := <-followed:
			return err
		}
	}
}

// restore returns the terminal to its normal state, and writes the log and the last counts.
func (t *Table) restore(last []string) {
	_, _ = t.Terminal.WriteString(leave)
	if t.Log != nil {
		t.Log.End()
	}
	if len(last) > 1 { // more than the row of headings
		_, _ = t.Terminal.WriteString("\n" + strings.Join(last, "\n") + "\n")
	}
}

// screen returns the bytes that redraw the terminal in place. The rest of each line
// is cleared after the new text is written. Clearing the line first would make it flicker.
func (t *Table) screen(board *board, width, height int) []byte {
	var head, foot []string
	for _, line := range t.Head() {
		for _, part := range terminal.Cut(terminal.Plain(line), width) {
			head = append(head, dim+part+undim)
		}
	}
	head = append(head, "")
	if t.Log != nil {
		for _, line := range t.Log.Last(logLines, time.Now().Add(-logStays)) {
			line = terminal.Plain(line)
			foot = append(foot, dim+terminal.Fit(line, min(width, terminal.Width(line)))+undim)
		}
	}
	lines := append(head, board.Draw(width, height-len(head)-logLines-1, time.Now())...)
	if len(foot) > 0 {
		lines = append(append(lines, ""), foot...)
	}
	var b bytes.Buffer
	b.WriteString(home)
	b.WriteString(strings.Join(lines[:min(len(lines), max(1, height))], clearLine+"\n"))
	b.WriteString(clearLine + clearRest)
	return b.Bytes()
}

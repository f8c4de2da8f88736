package state

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"strings"
)

// lockFile locks a directory for this process through the file "lock" in it.
// The operating system releases the lock no matter how the process ends. The text in the file shows people which
// process holds the lock. The file is never deleted: otherwise two processes could each lock a different file of the
// same name.
func lockFile(dir string) (*os.File, error) {
	f, err := os.OpenFile(filepath.Join(dir, "lock"), os.O_RDWR|os.O_CREATE, 0o644)
	if err != nil {
		return nil, unusable(dir, err)
	}
	err = TryLock(f)
	switch {
	case errors.Is(err, ErrLocked):
		err = inUse(fmt.Sprintf("data directory %s is in use%s: end that process, or set COUNTER_DATA_DIR to another folder", dir, holder(f)))
	case err != nil:
		err = unusable(dir, err)
	default:
		// Errors are ignored: the text is only for people, and a full disk must not prevent a start.
		if f.Truncate(0) == nil {
			_, _ = f.WriteAt([]byte(holderText()), 0)
		}
	}
	if err != nil {
		_ = f.Close()
		return nil, err
	}
	return f, nil
}

// inUse is an [ErrLocked] with a text for people.
type inUse string

func (e inUse) Error() string        { return string(e) }
func (e inUse) Is(target error) bool { return target == ErrLocked }

// holderText returns the number of this process and the name of its host. The number
// alone could be that of many processes: in containers, most programs are process 1.
func holderText() string {
	host, err := os.Hostname()
	if err != nil {
		return fmt.Sprintf("%d\n", os.Getpid())
	}
	return fmt.Sprintf("%d %s\n", os.Getpid(), host)
}

// holder describes the process that holds the lock, as in " by process 1234". If that process runs on another machine
// or in another container, the text includes its host name. If the file names no process, holder returns " by another
// process".
func holder(f *os.File) string {
	text, err := io.ReadAll(io.LimitReader(f, 512))
	number, host, _ := strings.Cut(strings.TrimSpace(string(text)), " ")
	pid, notNumber := strconv.Atoi(number)
	if err != nil || notNumber != nil {
		return " by another process"
	}
	if here, err := os.Hostname(); err == nil && host != "" && host != here {
		return fmt.Sprintf(" by process %d of the container or machine %q", pid, host)
	}
	return fmt.Sprintf(" by process %d", pid)
}

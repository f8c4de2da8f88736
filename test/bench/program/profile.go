package program

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"time"
)

// Profile writes a CPU profile of the given length to a file, which it creates
// or replaces.
func (p *Program) Profile(ctx context.Context, while time.Duration, file string) error {
	url := fmt.Sprintf("http://%s/debug/pprof/profile?seconds=%d", p.admin, int(while.Seconds()))
	resp, err := Get(ctx, url)
	if err != nil {
		return fmt.Errorf("profile: %w", err)
	}
	defer resp.Body.Close()
	f, err := os.Create(file)
	if err == nil {
		_, err = io.Copy(f, resp.Body)
		err = errors.Join(err, f.Close())
	}
	if err != nil {
		return fmt.Errorf("profile: %w", err)
	}
	return nil
}

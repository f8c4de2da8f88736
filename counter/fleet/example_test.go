package fleet_test

import (
	"bytes"
	"context"
	"fmt"
	"strings"

	"distributed-counter/counter/fleet"
	"distributed-counter/test/fleettest/stacktest"
)

// A backup of a fleet in which two viewers like a video. Your program would call backUp(os.Environ()).
func Example() {
	backUp := func(environ []string) error {
		cfg, err := fleet.ConfigFromEnv(environ)
		if err != nil {
			return err
		}
		f, err := fleet.Open(cfg)
		if err != nil {
			return err
		}
		defer f.Close()

		var backup bytes.Buffer
		if err := f.Backup(context.Background(), &backup); err != nil {
			return err // keep the earlier backups
		}
		fmt.Println("pairs:", strings.Count(backup.String(), "\npair\t"))
		return nil
	}
	stacktest.Example(backUp)
	// Output: pairs: 2
}

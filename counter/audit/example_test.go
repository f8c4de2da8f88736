package audit_test

import (
	"context"
	"fmt"

	"distributed-counter/counter/audit"
	"distributed-counter/test/fleettest/stacktest"
)

// Both audits of a fleet in which two viewers like a video. Your program would call check(os.Environ()).
func Example() {
	check := func(environ []string) error {
		cfg, err := audit.ConfigFromEnv(environ)
		if err != nil {
			return err
		}
		counts, err := audit.Run(context.Background(), cfg)
		if err != nil {
			return err
		}
		fmt.Println("videos:", counts.Videos, "likes:", counts.Likes, "findings:", counts.Findings)

		viewers, err := audit.Viewers(context.Background(), cfg)
		if err != nil {
			return err
		}
		fmt.Println("pairs:", viewers.Pairs, "findings:", viewers.Findings)
		return nil
	}
	stacktest.Example(check)
	// Output:
	// videos: 1 likes: 2 findings: 0
	// pairs: 2 findings: 0
}

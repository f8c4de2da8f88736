package main

import (
	"path/filepath"
	"testing"
	"time"

	"distributed-counter/internal/format/pairs"
)

// What such a command wrote would wait in Kafka, and change the totals at the next start.
func TestVerbsThatNeedProcessorsRefuseWithoutThem(t *testing.T) {
	inPairSite(t, func(s pairSite) {
		s.click(pairs.Like, "cat", "ann")
		backup := filepath.Join(s.TempDir(), "likes.backup")
		s.ends(exitGood, "backup "+backup)
		s.stop()
		for _, command := range []string{
			"merge cat dog",
			"repair --only-viewers",
			"restore --only-pairs " + backup,
			"import --set " + writeFile(s.T, "video,total\ncat,1\n"),
			"import --pairs " + writeFile(s.T, "viewer,video\nbob,dog\n"),
		} {
			s.says(exitUnknown, command, "start the processors")
		}
		s.launchWithViewers(time.Second)
		time.Sleep(20 * time.Second)
		s.totalsAre("cat,8")
	})
}

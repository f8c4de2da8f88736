package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"
)

func TestBackupLeavesOutWhatWaitsForTheEraser(t *testing.T) {
	inErasingSite(t, func(s pairSite) {
		s.erasersTopic()
		s.askToErase("cat")
		file := filepath.Join(s.TempDir(), "backup")
		s.backupIsWhole(file)
		if text, _ := os.ReadFile(file); strings.Contains(string(text), "\tcat\t") {
			s.Errorf("the backup has cat:\n%s", text)
		}

		grant := s.fault(kmsg.Fetch, kfake.Fault{Topic: s.topics.Erasures, Err: kerr.TopicAuthorizationFailed})
		s.says(exitUnknown, "backup -o json "+file, "unread_erasures")
		grant()
		s.backupIsWhole(file)
	})
}

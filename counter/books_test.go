package main

import (
	"bytes"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/format/pairs"
)

func TestBackupBehindAStuckTransaction(t *testing.T) {
	for _, topic := range []string{"the likes", "the pairs"} {
		t.Run(topic, func(t *testing.T) {
			inEmptySite(t, func(plain *site) {
				s, file := pairSite{plain}, filepath.Join(t.TempDir(), "likes.backup")
				s.like(3)
				s.works("import --pairs --yes " + writeTable(t, "viewer,video\nann,dog\n"))
				stuck := &kgo.Record{Topic: s.topics.Ingestion, Value: []byte("cat")}
				doubts := []string{"waiting_likes", "stuck_transaction"}
				if topic == "the pairs" {
					doubts = doubts[1:]
					stuck = &kgo.Record{Topic: pairs.DefaultPairs, Key: []byte("stranger")}
				}
				other := s.client(kgo.TransactionalID("importer"), kgo.TransactionTimeout(14*time.Minute))
				defer other.Close()
				s.Must(other.BeginTransaction())
				s.Must(other.ProduceSync(s.Context(), stuck).FirstErr())

				s.doubts(exitUnknown, "backup "+file, doubts...)
				s.says(exitGood, "backup --strict=false "+file, "counter transactions --abort")
				for _, path := range []string{file + ".incomplete", file} {
					saved, err := os.ReadFile(path)
					s.Must(err)
					if text := string(saved); !strings.Contains(text, "other\tcat\t3\n") || !strings.Contains(text,
						"pair\tann\tdog\t") {
						s.Errorf("%s lacks likes from before the transaction: %s", path, text)
					}
				}
			})
		})
	}
}

// rottingConn changes the word "rotten" in what it reads, as a bad disk of the broker would.
type rottingConn struct{ net.Conn }

func (c rottingConn) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	copy(b, bytes.ReplaceAll(b[:n], []byte("rotten"), []byte("rottEn")))
	return n, err
}

func TestBooksWithADamagedBatch(t *testing.T) {
	for name, table := range map[string]string{"import": "video,total\nrotten,5\n", "import --pairs": "viewer,video\nrotten,dog\n"} {
		t.Run(name, func(t *testing.T) {
			inEmptySite(t, func(plain *site) {
				s, file := pairSite{plain}, filepath.Join(t.TempDir(), "likes.backup")
				s.works(name + " --yes " + writeTable(t, table))
				s.like(3)
				time.Sleep(10 * time.Second)
				s.rots = true
				s.doubts(exitUnknown, "backup "+file, "damaged_batch")
				saved, err := os.ReadFile(file + ".incomplete")
				s.Must(err)
				if text := string(saved); !strings.Contains(text, "other\tcat\t3\n") || strings.Contains(text, "rotten") {
					s.Errorf("want only the likes of the intact batches: %s", text)
				}
				s.says(exitUnknown, "repair --yes", "let another replica lead the partition")
				s.rots = false
				s.works("backup " + file)
			})
		})
	}
}

// A new fleet has its topics before COUNT has committed anything.
func TestImportWaitsForTheFirstCommit(t *testing.T) {
	inEmptySite(t, func(s *site) {
		s.stop()
		s.Client.Close()
		s.Kafka.Close()
		s.startKafka()
		end := s.fault(kmsg.Produce, kfake.Fault{Topic: s.topics.Changelog, Err: kerr.NotEnoughReplicas})
		s.start()
		time.AfterFunc(5*time.Second, end)
		s.says(exitGood, "import --yes "+writeTable(t, "video,total\ncat,5\n"), "imported")
	})
}

// writeTable returns the path of a new file with a text.
func writeTable(t *testing.T, text string) string {
	path := filepath.Join(t.TempDir(), "table.csv")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

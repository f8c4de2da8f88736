package nightly

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"distributed-counter/counter/internal/envfile"
	"distributed-counter/internal/settings"
)

// server has a fleet, a gateway and a remote that the test controls.
type server struct {
	*testing.T
	Job
	log     strings.Builder
	runs    int
	history int64             // when the gateway's history was begun; 0 while the gateway is down
	likes   []byte            // the next backup; nil makes it fail
	remote  map[string][]byte // by name
	refused string            // the command of rclone that fails
}

func newServer(t *testing.T) *server {
	s := &server{T: t, history: 1, likes: packed("likes"), remote: make(map[string][]byte)}
	s.Job = Job{
		Folder: t.TempDir(), State: t.TempDir(), Settings: t.TempDir(), Days: 10, Remote: "store:likes", Log: &s.log,
		SaveLikes: s.saveLikes, SaveHistory: s.saveHistory, Rclone: s.rclone, Public: settings.PublicNames(),
	}
	s.put(s.Settings, acceptedName, "LIKES_HOST=running")
	s.put(s.Settings, "settings.env", "edited")
	return s
}

func packed(text string) []byte {
	var b bytes.Buffer
	w := gzip.NewWriter(&b)
	io.WriteString(w, text)
	w.Close()
	return b.Bytes()
}

func stemOf(run int) string { return fmt.Sprintf("likes-%03d", run) }

func (s *server) must(err error) {
	s.Helper()
	if err != nil {
		s.Fatal(err)
	}
}

func (s *server) put(folder, name, text string) {
	path := filepath.Join(folder, name)
	s.must(os.MkdirAll(filepath.Dir(path), 0o700))
	s.must(os.WriteFile(path, []byte(text), 0o600))
}

// read returns the files of a folder by their names.
func (s *server) read(folder string) map[string][]byte {
	entries, err := os.ReadDir(folder)
	s.must(err)
	files := make(map[string][]byte)
	for _, entry := range entries {
		files[entry.Name()], err = os.ReadFile(filepath.Join(folder, entry.Name()))
		s.must(err)
	}
	return files
}

func (s *server) saveLikes(context.Context) (string, func(int) error, error) {
	if s.likes == nil {
		return "", nil, errors.New("the backup is doubtful")
	}
	name := stemOf(s.runs) + likesEnding
	s.put(s.Folder, name, string(s.likes))
	return filepath.Join(s.Folder, name), func(keep int) error {
		all, _ := filepath.Glob(filepath.Join(s.Folder, "*"+likesEnding))
		for _, path := range all[:max(0, len(all)-keep)] {
			s.must(os.Remove(path))
		}
		return nil
	}, nil
}

func (s *server) saveHistory(_ context.Context, path string) error {
	if s.history == 0 {
		return errors.New("connection refused")
	}
	return os.WriteFile(path, packed(fmt.Sprintf("counter-history\t1\t%d\n00\t00\n", s.history)), 0o600)
}

func (s *server) rclone(_ context.Context, names []string, arguments ...string) error {
	if arguments[0] == s.refused {
		return errors.New("refused")
	}
	local := s.read(s.Folder)
	for _, name := range names {
		delete(s.remote, name)
		if arguments[0] == "copy" {
			s.remote[name] = local[name]
		}
	}
	return nil
}

// after lets days pass, and makes a backup.
func (s *server) after(days int) error {
	for name := range s.read(s.Folder) {
		path := filepath.Join(s.Folder, name)
		info, err := os.Stat(path)
		s.must(err)
		s.must(os.Chtimes(path, time.Time{}, info.ModTime().Add(-time.Duration(days)*24*time.Hour)))
	}
	s.runs++
	s.log.Reset()
	return s.Job.Run(s.Context())
}

func (s *server) has(what string, files map[string][]byte, want ...string) {
	s.Helper()
	slices.Sort(want)
	if diff := cmp.Diff(want, slices.Sorted(maps.Keys(files))); diff != "" {
		s.Fatalf("%s (-want +got):\n%s", what, diff)
	}
}

// The oracle keeps a list of the backups made. Likes and settings stay for their days. A copy of a history stays until
// a later backup, after those days, has copied the same history.
func TestWhatStays(t *testing.T) {
	for seed := range uint64(4) {
		s, random := newServer(t), rand.New(rand.NewPCG(seed, 0))
		s.put(s.Settings, knownHostsName, "key")
		type made struct {
			run, day int
			history  int64
		}
		var all []made
		day, history := 0, int64(1)
		for range 15 {
			days := 3 * (1 + random.IntN(4)) // no age equals the ten days
			day += days
			if random.IntN(5) == 0 {
				history++
			}
			s.history = history * int64(min(1, random.IntN(4)))
			s.must(s.after(days))
			all = append(all, made{s.runs, day, s.history})

			var want []string
			var lost string
			for _, m := range all {
				stem := stemOf(m.run)
				if day-m.day < s.Days {
					want = append(want, stem+likesEnding, stem+settingsEnding, stem+filesEnding)
				}
				supersedes := func(later made) bool { return later.history == m.history && later.day-m.day > s.Days }
				if m.history != 0 && !slices.ContainsFunc(all, supersedes) {
					want = append(want, stem+historyEnding)
					if m.history < s.history {
						lost = stem + historyEnding
					}
				}
			}
			s.has("the folder", s.read(s.Folder), want...)
			s.has("the remote", s.remote, want...)
			note := string(s.read(s.State)[newHistoryNote])
			if (note == "") != (lost == "") || lost != "" && !strings.HasSuffix(note, lost+"\n") {
				t.Fatalf("seed %d: the note is %q, and the last copy of a lost history %q", seed, note, lost)
			}
			if warned := strings.Contains(s.log.String(), "Warning:"); warned != (s.history == 0) {
				t.Fatalf("seed %d: with the history %d, the log is %q", seed, s.history, &s.log)
			}
		}
	}
}

func TestFailureDeletesNothing(t *testing.T) {
	for name, fault := range map[string]func(*server){
		"a doubtful backup":   func(s *server) { s.likes = nil },
		"unreadable settings": func(s *server) { s.must(os.Remove(filepath.Join(s.Settings, acceptedName))) },
	} {
		s := newServer(t)
		s.must(s.after(0))
		before := s.read(s.Folder)
		fault(s)
		err := s.after(20)
		after := s.read(s.Folder)
		delete(after, stemOf(2)+likesEnding)
		if err == nil || !cmp.Equal(before, after) || !cmp.Equal(before, s.remote) {
			t.Errorf("%s: got the error %v, and the files %q", name, err, slices.Sorted(maps.Keys(after)))
		}
	}
}

func TestRemoteKeepsTheLastGoodCopy(t *testing.T) {
	for name, tc := range map[string]struct {
		fault func(*server)
		days  int
		fails bool
	}{
		"a new backup that cannot be read": {func(s *server) { s.likes = s.likes[:20] }, 20, true},
		"a failed copy":                    {func(s *server) { s.refused = "copy" }, 20, true},
		"a remote that allows no deletion": {func(s *server) { s.refused = "delete" }, 20, false},
		"damage on the server":             {func(s *server) { s.put(s.Folder, stemOf(1)+likesEnding, "junk") }, 0, false},
		"an emptied folder":                {func(s *server) { s.Folder = t.TempDir() }, 20, false},
	} {
		s := newServer(t)
		s.must(s.after(0))
		before := maps.Clone(s.remote)
		s.State = t.TempDir()
		tc.fault(s)
		err := s.after(tc.days)
		if noted := string(s.read(s.State)[copiedNote]) == s.Remote+"\n"; (err != nil) != tc.fails || noted == tc.fails {
			t.Errorf("%s: got the error %v, and a note of the copy: %t", name, err, noted)
		}
		for file, content := range before {
			if !bytes.Equal(s.remote[file], content) {
				t.Errorf("%s: the copy of %s has changed", name, file)
			}
		}
		if warned := strings.Contains(s.log.String(), "Warning:"); warned != (s.refused == "delete") {
			t.Errorf("%s: the log is %q", name, &s.log)
		}
	}
}

func TestOtherFilesStayAndDraftsGo(t *testing.T) {
	s := newServer(t)
	s.Remote = ""
	for _, name := range []string{"notes.env", "likes-000.history.gz", "likes-000.history.gz.123.part", "likes.incomplete"} {
		s.put(s.Folder, name, "junk")
	}
	s.must(s.after(20))
	s.has("the folder", s.read(s.Folder), "notes.env", "likes-000.history.gz", "likes.incomplete",
		"likes-001.backup.gz", "likes-001.env", "likes-001.history.gz")
	s.has("the remote", s.remote)
}

// savedSettings returns the newest settings at the remote, and the names of what they lack on a new server.
func (s *server) savedSettings() (saved *envfile.File, omitted []string) {
	s.Helper()
	text := string(s.remote[stemOf(s.runs)+settingsEnding])
	saved, err := envfile.Parse(text)
	s.must(err)
	if strings.Contains(text, "hush") || saved.Warnings != nil {
		s.Errorf("the saved settings have a credential, or the warnings %q:\n%s", saved.Warnings, text)
	}
	for _, o := range saved.Omitted {
		omitted = append(omitted, strings.TrimPrefix(o.Name, s.Settings))
	}
	return saved, omitted
}

// Each credential of another system has the word hush.
func TestBackupHasNoCredentialOfAnotherSystem(t *testing.T) {
	const supabase = "COUNTER_TOKEN_ISSUER=https://a.supabase.co/auth/v1\n"
	for text, omitted := range map[string]string{
		"LIKES_DATABASE_URL='postgres://site:hush@127.0.0.1/site'":       "LIKES_DATABASE_URL",
		"LIKES_DATABASE_URL='postgres://site:1/hush@db/site'":            "LIKES_DATABASE_URL",
		"LIKES_DATABASE_URL='postgres://db/site?password=hush'":          "LIKES_DATABASE_URL",
		"LIKES_DATABASE_URL='host=db password=hush'":                     "LIKES_DATABASE_URL",
		"LIKES_BACKUP_REMOTE=:s3,secret_access_key=hush:bucket":          "LIKES_BACKUP_REMOTE",
		"LIKES_BACKUP_REMOTE=store,pass=hush:likes":                      "LIKES_BACKUP_REMOTE",
		"PGPASSWORD=hush\nHTTPS_PROXY=http://a:hush@proxy":               "PGPASSWORD HTTPS_PROXY",
		"COUNTER_KAFKA_PASSWORD=hush\nOTEL_EXPORTER_OTLP_HEADERS=a=hush": "COUNTER_KAFKA_PASSWORD OTEL_EXPORTER_OTLP_HEADERS",
		"COUNTER_TOKEN_KEYS=https://id.example/keys?apikey=hush":         "COUNTER_TOKEN_KEYS",
		supabase + "COUNTER_TOKEN_SECRET=hush":                           "COUNTER_TOKEN_SECRET",
		"# Not in the backup: PGPASSWORD":                                "PGPASSWORD", // since an earlier restore

		"# LIKES_DATABASE_URL=postgres://site:hush@db/site":                              "",
		"LIKES_DATABASE_URL=postgres://a:hush@db/site\nLIKES_DATABASE_URL=/srv/likes.db": "",
		"LIKES_DATABASE_URL=postgres://site@db:5432/site\nLIKES_BACKUP_REMOTE=store:a/b": "",
		supabase + "COUNTER_TOKEN_SECRET=" + strings.Repeat("a1", 32):                    "",
		supabase + "COUNTER_TOKEN_KEYS=https://id.example/keys\nCOUNTER_TOKEN_SECRET=a":  "",
		"COUNTER_VIEWERS_SECRET='a \"b\" $c `d` \\e'\nKAFKA_BROKER_URL=a:1":              "",
		"LIKES_RUNNER=compose\nCOUNTER_TICKET_SECRET='a \"b\" $c \\n'":                   "",
	} {
		s := newServer(t)
		s.put(s.Settings, acceptedName, text)
		s.must(s.after(0))
		want, err := envfile.Parse(text)
		s.must(err)
		want.Settings = slices.DeleteFunc(want.Settings, func(s envfile.Setting) bool { return strings.Contains(s.Value, "hush") })
		if got, names := s.savedSettings(); strings.Join(names, " ") != omitted || got.Format() != want.Format() {
			t.Errorf("%s\nis saved without %q, as\n%s", text, names, got.Format())
		}
	}
}

func TestBackupHasAllSettingsOfANewServer(t *testing.T) {
	paths, _ := filepath.Glob("../../testdata/servers/*/settings.env")
	for _, path := range append(paths, "../../../deploy/one-server/settings.env") {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		all, err := envfile.Parse(string(text))
		if err != nil {
			t.Fatal(err)
		}
		if _, left := newServer(t).split(all); left != nil {
			t.Errorf("a backup of %s lacks %q", path, left)
		}
	}
}

func TestSettingsAndTheOwnersFiles(t *testing.T) {
	s := newServer(t)
	for _, name := range []string{"checked.env", "settings.env.new", "overview-key.json", "videos.txt", "keys/site.json",
		knownHostsName, "id_ed25519", "compose.override.yml"} {
		s.put(s.Settings, name, name)
	}
	s.put(s.Settings, acceptedName, fmt.Sprintf("LIKES_HOST=running\nCOUNTER_VIDEOS_FILE=%s/link\n"+
		"COUNTER_TOKEN_KEYS=%[1]s/keys/site.json", s.Settings))
	s.must(os.Symlink("videos.txt", filepath.Join(s.Settings, "link")))
	s.must(os.Symlink("missing", filepath.Join(s.Settings, "broken")))
	s.must(s.after(0))
	saved, omitted := s.savedSettings()
	if got := saved.Get("LIKES_HOST").Value; got != "running" {
		t.Errorf("the saved settings are %q, want those that run", got)
	}
	if want := []string{"/compose.override.yml", "/id_ed25519", "/videos.txt"}; !slices.Equal(omitted, want) {
		t.Errorf("the settings say that %q are left out, want %q", omitted, want)
	}
	unpacked, err := gzip.NewReader(bytes.NewReader(s.remote[stemOf(1)+filesEnding]))
	s.must(err)
	got := make(map[string]string)
	for archive := tar.NewReader(unpacked); ; {
		header, err := archive.Next()
		if errors.Is(err, io.EOF) {
			break
		}
		s.must(err)
		content, err := io.ReadAll(archive)
		s.must(err)
		got[header.Name] = string(content)
	}
	want := map[string]string{knownHostsName: knownHostsName, "keys/site.json": "keys/site.json", "link": "videos.txt"}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("the archive (-want +got):\n%s", diff)
	}
}

func TestCopiesOfReleasesSayWhenTheyBegan(t *testing.T) {
	copies, _ := filepath.Glob("../../../gateway/internal/folder/testdata/*.history.gz")
	if len(copies) == 0 {
		t.Fatal("no recorded copies")
	}
	for _, path := range copies {
		if at := time.UnixMilli(began(path)); at.Year() < 2000 {
			t.Errorf("%s has begun at %v", path, at)
		}
	}
}

package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// serverFile returns a settings file as an earlier set-up has stored it. Its secrets begin with "hush".
func serverFile(t *testing.T) string {
	text, err := os.ReadFile("testdata/settings-3b7bb7e1.env")
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func checkServerFile(t *testing.T, text string, flags ...string) (checked, messages string, exit int) {
	var out, errs strings.Builder
	c := &console{in: strings.NewReader(text), out: &out, err: &errs}
	exit = run(t.Context(), append([]string{"server", "settings"}, flags...), c)
	return out.String(), errs.String(), exit
}

func TestServerSettingsOfAReleaseKeepTheirValues(t *testing.T) {
	checked, messages, exit := checkServerFile(t, serverFile(t))
	if exit != exitGood || messages != "" {
		t.Fatalf("exit status %d: %s", exit, messages)
	}
	for line := range strings.SplitSeq(serverFile(t)+"LIKES_PROXY=caddy", "\n") {
		name, value, found := strings.Cut(line, "=")
		if found && line[0] != '#' && !strings.Contains(checked, fmt.Sprintf("%s=%q\n", name, value)) {
			t.Errorf("%s is missing in:\n%s", line, checked)
		}
	}
}

func TestServerSettingsKeepTheOwnersKeys(t *testing.T) {
	own, added := "own:"+strings.Repeat("a", 64), "added:"+strings.Repeat("b", 64)
	checked, messages, _ := checkServerFile(t, serverFile(t)+"COUNTER_API_KEYS="+own, "--add-key", added)
	if !strings.Contains(checked, own+","+added) {
		t.Errorf("got %s%s", messages, checked)
	}
}

func TestServerSettingsKeepAddressesAsTheyAre(t *testing.T) {
	for _, line := range []string{
		`LIKES_BACKUP_REMOTE="Store:Bucket/likes"`, `LIKES_BACKUP_REMOTE=":s3,secret_access_key=Hu/sh:bucket"`,
		`LIKES_DATABASE_URL="postgres://ann:Hush@db/site?schema=counts"`, `LIKES_DATABASE_URL="/srv/Site/site.db"`,
		`LIKES_DATABASE_URL="host=db password=Hush"`, `LIKES_DATABASE_OPTIONS="--pairs --no-windows --psql --group=Reports"`,
	} {
		if checked, messages, _ := checkServerFile(t, serverFile(t)+line); messages != "" || !strings.Contains(checked, line) {
			t.Errorf("%s: got %s%s", line, messages, checked)
		}
	}
}

// setup.sh and "likes check" print these warnings.
func TestServerSettingsAskForWhatABackupLacks(t *testing.T) {
	key := filepath.Join(t.TempDir(), "id_ed25519")
	restored := "# Not in the backup: LIKES_DATABASE_URL\n# Not in the backup: " + key + "\n" + serverFile(t)
	_, messages, exit := checkServerFile(t, restored)
	if exit != exitGood || !strings.Contains(messages, "LIKES_DATABASE_URL") || !strings.Contains(messages, key) {
		t.Errorf("exit status %d: %s", exit, messages)
	}
	if err := os.WriteFile(key, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if _, messages, _ := checkServerFile(t, restored+"LIKES_DATABASE_URL=postgres://ann:hush@db/site"); messages != "" {
		t.Errorf("after both are back: %s", messages)
	}
}

func TestServerSettingsNameTheLine(t *testing.T) {
	text := serverFile(t)
	place := fmt.Sprintf("settings.env, line %d: ", strings.Count(text, "\n")+1)
	for want, lines := range map[int][]string{
		exitGood: {"CONTER_ANONYMOUS=off", "LIKES_TRUSTED_PROXY=192.0.2.1", "hush="},
		exitFinding: {"COUNTER_ANONYMOUS off", "COUNTER_ANONYMUS=off", "COUNTER_API_RATE=many",
			"COUNTER_TOKEN_SECRET=hush", "COUNTER_API_KEYS=hush", "COUNTER_VIEWERS_SECRET=",
			"COUNTER_VIDEOS_FILE=testdata/none", "COUNTER_TOKEN_KEYS=testdata/none", "COUNTER_ADMIN_ADDR=:9000",
			"LIKES_HOST=", "LIKES_HOST=a.example,b.example", "LIKES_PROXY=nginx", "LIKES_BACKUP_DAYS=2 weeks",
			"LIKES_BACKUP_REMOTE=/mnt/hush", "LIKES_BACKUP_REMOTE=hush",
			"LIKES_DATABASE_URL=hush.db", "LIKES_DATABASE_URL=mysql://ann:hush@db/site", "LIKES_DATABASE_URL='/srv/a b/hush.db'",
			"LIKES_DATABASE_OPTIONS=on", "LIKES_DATABASE_OPTIONS='--pairs; hush'",
			"LIKES_TRUSTED_PROXIES=cdn.example", "LIKES_TRUSTED_PROXIES=0.0.0.0/0"},
	} {
		for _, line := range lines {
			checked, messages, exit := checkServerFile(t, text+line)
			named := strings.Contains("\n"+messages, "\n"+place) || exit == exitGood && strings.Contains(messages, place)
			if exit != want || !named || strings.Contains(messages, "hush") || (checked != "") != (exit == exitGood) {
				t.Errorf("%s: exit status %d, want %d: %s", line, exit, want, messages)
			}
		}
	}
}

// With viewers and only server keys, the API would not start without a choice.
func TestServerSettingsSayWhoMayLikeAnonymously(t *testing.T) {
	for line, want := range map[string]string{
		"COUNTER_ANONYMOUS=open":   "open",
		"COUNTER_ANONYMOUS=single": "single",
		"":                         "auto",
		"COUNTER_ANONYMOUS=' '":    "auto",
		"COUNTER_GUESTS=off\nCOUNTER_TOKEN_ISSUER=\nCOUNTER_TOKEN_AUDIENCE=\nCOUNTER_TOKEN_SECRET=\n" +
			"COUNTER_API_KEYS=site:" + strings.Repeat("0a", 32): "",
		"COUNTER_VIEWERS=off\nCOUNTER_GUESTS=off": "auto",
	} {
		text := strings.Replace(serverFile(t), "COUNTER_ANONYMOUS=off", "", 1) + line
		checked, messages, exit := checkServerFile(t, text)
		if (exit == exitFinding) != (want == "") || want != "" && !strings.Contains(checked, `ANONYMOUS="`+want) {
			t.Errorf("%q: exit status %d, want the value %q: %s%s", line, exit, want, messages, checked)
		}
	}
}

func TestServerSettingsThatDisagree(t *testing.T) {
	text := serverFile(t) + `LIKES_HOST=likes.example
COUNTER_PAGE_API=https://likes.example/api
COUNTER_API_ORIGINS=https://a.example,https://b.example
COUNTER_GATEWAY_ORIGINS=https://b.example, https://A.example/
`
	for line, want := range map[string]bool{
		"":                          false,
		"COUNTER_GATEWAY_ORIGINS=*": false,
		"COUNTER_PAGE_API=:443/api": false,
		"LIKES_HOST=*.example":      false,
		"LIKES_HOST=new.example, https://Likes.example:443": false,

		"LIKES_HOST=new.likes.example":              true,
		"COUNTER_PAGE_API=https://old.example/api":  true,
		"COUNTER_API_ORIGINS=https://a.example":     true,
		"COUNTER_GATEWAY_ORIGINS=https://a.example": true,
	} {
		_, messages, exit := checkServerFile(t, text+line)
		got := strings.Contains(messages, "COUNTER_API_ORIGINS") || strings.Contains(messages, "LIKES_HOST")
		if exit != exitGood || got != want {
			t.Errorf("%q: exit status %d, want a warning: %t, got: %s", line, exit, want, messages)
		}
	}
}

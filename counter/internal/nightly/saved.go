package nightly

import (
	"maps"
	"regexp"
	"strings"

	"distributed-counter/counter/internal/envfile"
)

// This file says what a backup takes from the folder of the settings. Whoever can read the backups must not get into
// another system, so nothing goes in that is not listed here: no unknown variable, no other file, and no comment.

var (
	anything = regexp.MustCompile(``)
	// plainAddress matches a path, and a URL without a password or a query.
	plainAddress = regexp.MustCompile(`^(/[^\n]*|\w+://([\w.-]+@)?[\w.-]*(:\d+)?(/[\w./~-]*)?)$`)
	// madeBySetup matches the secrets of setup.sh.
	madeBySetup = regexp.MustCompile(`^[0-9a-f]{64}$`)
)

// savedValues has the values that go in, by setting. Any other setting goes in only if it is in [Job.Public].
var savedValues = map[string]*regexp.Regexp{
	"LIKES_HOST": anything, "LIKES_RUNNER": anything, "LIKES_PROXY": anything, "LIKES_BACKUP_DAYS": anything,
	"LIKES_DATABASE_OPTIONS": anything,
	"LIKES_DATABASE_URL":     plainAddress,
	"LIKES_BACKUP_REMOTE":    regexp.MustCompile(`^[\w. -]+:[^:@=]*$`), // a remote by its name, without parameters

	// These open nothing but the counter.
	"COUNTER_API_KEYS": anything, "COUNTER_VIEWERS_SECRET": anything,
	"COUNTER_TICKET_SECRET": anything, "COUNTER_TICKET_SECOND_SECRET": anything,
	"COUNTER_TOKEN_SECRET": anything, "COUNTER_TOKEN_SECOND_SECRET": anything,

	"COUNTER_TOKEN_KEYS":     regexp.MustCompile(`^\s*\{|` + plainAddress.String()), // public keys
	"COUNTER_KAFKA_TLS_CERT": plainAddress,                                          // its text may include the key
}

// fileSettings name the files that go in, beside knownHostsName.
var fileSettings = []string{"COUNTER_VIDEOS_FILE", "COUNTER_TOKEN_KEYS", "COUNTER_KAFKA_TLS_CA"}

// split returns the settings that go into a backup, and the names of the others.
func (j *Job) split(all *envfile.File) (saved *envfile.File, left []string) {
	rules := maps.Clone(savedValues)
	for _, name := range j.Public {
		if rules[name] == nil {
			rules[name] = anything
		}
	}
	// A provider such as Supabase signs with its own secret, which also opens its database. Its issuer is a URL.
	issuer := all.Get("COUNTER_TOKEN_SECRET_ISSUER").Value
	if all.Get("COUNTER_TOKEN_KEYS").Value == "" {
		issuer += all.Get("COUNTER_TOKEN_ISSUER").Value
	}
	if strings.Contains(issuer, "://") {
		rules["COUNTER_TOKEN_SECRET"], rules["COUNTER_TOKEN_SECOND_SECRET"] = madeBySetup, madeBySetup
	}
	saved = new(envfile.File)
	for _, s := range all.Settings {
		if rule := rules[s.Name]; rule != nil && (s.Value == "" || rule.MatchString(s.Value)) {
			saved.Set(s)
		} else if s.Value != "" {
			left = append(left, s.Name)
		}
	}
	return saved, left
}

package sink

import (
	"os"
	"slices"
	"strings"
	"testing"
)

func TestURLs(t *testing.T) {
	folder := t.TempDir()
	t.Chdir(folder)
	os.Mkdir("user=ann", 0o700)
	os.WriteFile("sqlite:old.db", nil, 0o600)
	os.WriteFile(`"old.db"`, nil, 0o600)
	for value, want := range map[string]string{ // the client, its last argument, and the password
		"postgres://localhost/likes":                         "psql postgres://localhost/likes",
		"postgres://":                                        "psql postgres://",
		"postgres://[::1]:5432,db/likes@home":                "psql postgres://[::1]:5432,db/likes@home",
		"postgres://ann@db:5432/likes?host=a:b@c":            "psql postgres://ann@db:5432/likes?host=a%3Ab%40c",
		"postgresql://ann:a+b%40:c?#@one:1,two:2/likes":      "psql postgres://ann@one:1,two:2/likes a+b@:c?#",
		"postgres://ann:x@%2Ftmp/likes?password=y%26&port=1": "psql postgres://ann@%2Ftmp/likes?port=1 y&",
		"postgres://h/db?options=-c%20search_path%3Da":       "psql postgres://h/db?options=-c%20search_path%3Da",
		"postgresql+psycopg://u:p@h/db":                      "psql postgres://u@h/db p",
		"postgresql+asyncpg://h/db?ssl=verify-full":          "psql postgres://h/db?sslmode=verify-full",
		"jdbc:postgresql://h/db?user=u&password=p&ssl=true":  "psql postgres://h/db?user=u&sslmode=verify-full p",
		"\"postgres://u:p@h/db\"\r":                          "psql postgres://u@h/db p",
		"'postgres://h/db?pgbouncer=true&schema=public'":     "psql postgres://h/db",
		"host=h user=u password=p;q dbname=likes.db":         "psql postgres:///?host=h&user=u&dbname=likes.db p;q",
		`host = /tmp password='it\'s so'`:                    "psql postgres:///?host=%2Ftmp it's so",
		"dbname=likes":                                       "psql postgres:///?dbname=likes",

		"likes":                           "sqlite3 likes",
		"my likes.db":                     "sqlite3 my likes.db",
		"host=a.db":                       "sqlite3 host=a.db",
		"user=ann/likes":                  "sqlite3 user=ann/likes",
		folder + "/a:b@c":                 "sqlite3 " + folder + "/a:b@c",
		"file:likes.db?mode=rwc":          "sqlite3 file:likes.db?mode=rwc",
		"file://" + folder + "/a.db":      "sqlite3 file://" + folder + "/a.db",
		"sqlite:old.db":                   "sqlite3 sqlite:old.db",
		`"old.db"`:                        `sqlite3 "old.db"`,
		"sqlite3:likes.db?pool=5":         "sqlite3 likes.db",
		"sqlite://likes.db":               "sqlite3 likes.db",
		"sqlite:///likes.db":              "sqlite3 likes.db",
		"sqlite:///" + folder + "/a.db":   "sqlite3 " + folder + "/a.db",
		"jdbc:sqlite:" + folder + "/a.db": "sqlite3 " + folder + "/a.db",
		`"likes.duckdb"`:                  "duckdb likes.duckdb",
		"duckdb:likes.duckdb":             "duckdb likes.duckdb",
		"sqlite:///keys.db?_pragma=foreign_keys(1)&mode=rwc": "sqlite3 keys.db",
		"duckdb:///likes.db?read_only=false":                 "duckdb likes.db",
		"duckdb:///likes.db":                                 "duckdb likes.db",
	} {
		db, err := parseURL(value)
		if err != nil {
			t.Errorf("%s: %v", value, err)
			continue
		}
		got := db.client[0] + " " + db.client[len(db.client)-1]
		for _, variable := range db.env {
			if password, is := strings.CutPrefix(variable, "PGPASSWORD="); is {
				got += " " + password
			}
		}
		if got != want {
			t.Errorf("%s: got %s, want %s", value, got, want)
		}
	}

	for value, cause := range map[string]string{
		"mysql://u:p@h/db":             "mysql",
		"u:p@tcp(h)/db":                "connection string",
		"Host=h;Username=u;Password=p": "connection string",
		"Data Source=likes.db":         "connection string",
		"host=h;password=p":            "semicolons",
		"host=h password=two words":    "quotes",
		"postgres:/h/db":               "malformed",
		`"postgres://h/db`:             "malformed",
		"postgres://u:p@ss@h/db":       "%40",
		"postgres://u:p/ss@h/db":       "%2F",
		"postgres://u:%zz@h/db":        "%25",
		"sqlite:///:memory:":           "memory",
		"missing/likes.db":             "folder",
		"sqlite://" + folder + "/a.db": "four slashes",

		"jdbc:postgresql://h/db?password=p&sslfactory=a.B": "sslfactory",
		"postgres://h/db?password=p&sslaccept=strict":      "sslaccept",
		"postgres://h/db?pgbouncer=true?sslmode=require":   "no effect",
		"postgres://h/db?schema=a;ssl=true":                "no effect",
		"postgres://h/db&sslmode=require":                  "no effect",
		"postgres://h?sslmode=require&user=ann@example":    "no effect",
		"host=h password= sslmode=require":                 "no effect",
		"sqlite+pysqlcipher:///likes.db":                   "encryption",
		"jdbc:sqlite:likes.db?password=p":                  "encryption",
		"file:likes.db?_pragma_key=p":                      "encryption",
		"duckdb:///likes.db?encryption_key=p":              "encryption",
		"sqlite:///likes.db?mode=ro":                       "mode=ro",
		"sqlite:///likes.db?_query_only=1":                 "query_only",
		"jdbc:duckdb:likes.db;access_mode=READ_ONLY":       "access_mode",
	} {
		if _, err := parseURL(value); err == nil || !strings.Contains(err.Error(), cause) {
			t.Errorf("%s: got %v, want an error with %q", value, err, cause)
		}
	}
}

// In every notation and order, psql gets the strongest protection that the parameters ask for.
func TestNoProtectionIsWeakened(t *testing.T) {
	for parameters, want := range map[string]string{
		"ssl=true":                                      "sslmode=verify-full",
		"ssl=1":                                         "sslmode=verify-full",
		"ssl=false":                                     "sslmode=disable",
		"ssl=no-verify":                                 "sslmode=require",
		"sslMode=VERIFY-CA":                             "sslmode=verify-ca",
		"ssl=true sslmode=verify-full":                  "sslmode=verify-full",
		"ssl=true sslmode=verify-ca":                    "sslmode=verify-ca",
		"ssl=true sslmode=require":                      "sslmode=require",
		"ssl=true sslmode=prefer":                       "sslmode=verify-full",
		"ssl=true ssl=false":                            "sslmode=verify-full",
		"ssl=false sslmode=require":                     "sslmode=require",
		"ssl=require sslmode=verify-full":               "sslmode=verify-full",
		"requiressl=1 sslmode=verify-full":              "sslmode=verify-full",
		"requiressl=0 sslmode=require":                  "sslmode=require",
		"sslmode=disable sslmode=verify-ca":             "sslmode=verify-ca",
		"sslmode=verify_full ssl=false":                 "sslmode=verify_full",
		"sslrootcert=system":                            "sslrootcert=system&sslmode=verify-full",
		"channelBinding=require channel_binding=prefer": "channel_binding=require",
		"gssEncMode=require gssencmode=disable":         "gssencmode=require",
		"requireAuth=scram-sha-256":                     "require_auth=scram-sha-256",
		"sslcrl=revoked.pem":                            "sslcrl=revoked.pem",
	} {
		list := strings.Fields(parameters)
		for range 2 {
			slices.Reverse(list)
			for _, value := range []string{
				"postgres:///?password=p&" + strings.Join(list, "&"),
				"postgresql+asyncpg:///?password=p&" + strings.Join(list, "&"),
				"jdbc:postgresql:///?password=p&" + strings.Join(list, "&"),
				"password=p " + strings.Join(list, " "),
			} {
				db, err := parseURL(value)
				if err != nil {
					t.Fatalf("%s: %v", value, err)
				}
				if got := db.client[len(db.client)-1]; got != "postgres:///?"+want {
					t.Errorf("%s: got %s, want the parameters %s", value, got, want)
				}
				if db.mayQuoteSecret {
					t.Errorf("%s: an error would hide the parameter's name", value)
				}
			}
		}
	}
}

package sink

import (
	"fmt"
	"log/slog"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"

	"distributed-counter/internal/http/auth"
	"distributed-counter/internal/settings"
	"distributed-counter/internal/testing/race"
)

// No message has a secret that is part of a setting, whether the value is accepted or not. The test is in this package
// because counter-sql reads the settings of all programs, and DATABASE_URL too.
func TestNoSettingShowsItsSecret(t *testing.T) {
	race.SkipShort(t)
	t.Chdir(t.TempDir())
	check := func(value string, printed ...any) {
		t.Helper()
		for line := range strings.Lines(fmt.Sprint(printed...)) {
			if strings.Contains(line, "hush") || strings.Contains(line, "4711") {
				t.Errorf("%q prints %q", value, line)
			}
		}
	}

	// These values have a secret whichever setting gets them. Nothing is dialed with them.
	recognizable := []string{
		"kafka://ann:hush@host:9092", "ann:hush@host:9092", "https://hush@host", "https://host/?key=hush",
		`"https://ann:hush,hush/%hush@hush hush@host/"`, "https://ann:" + strings.Repeat("hush", 30) + "@host",
		"on COUNTER_KAFKA_PASSWORD=hush", "on\nCOUNTER_TOKEN_SECRET=hush", `{"username":"ann","password":"hush"}`,
		`PlainLoginModule required username="ann" password="hush";`, "host:9092;SharedAccessKey=hush",
		"-----BEGIN PRIVATE KEY-----\nhush\n-----END PRIVATE KEY-----", "hush\n-----END PRIVATE KEY-----",
		"LS0tLS1CRUdJTihush==",
	}
	bare := []string{"hush", "hush\x01", "hush:hush", "hush=%hush", `{"hush`, strings.Repeat("hush", 300)}
	isSecret := regexp.MustCompile(`(PASSWORD|_KEYS?|HEADERS|(TOKEN|SECOND|VIEWERS)_SECRET)$`)
	for _, value := range slices.Concat(recognizable, bare) {
		environ := []string{"COUNTER_KAFKA_PASSWORD: hush", "COUNTER_KAFKA_PASSWORD hush", "COUNTER_KAFKA_PASWORD=hush"}
		for _, row := range settings.Table() {
			if isSecret.MatchString(row.Name) || slices.Contains(recognizable, value) {
				environ = append(environ, row.Name+"="+value)
			}
		}
		s, notes, err := settings.Load(environ) // it reports every setting that it refuses
		check(value, notes, err, settings.Values(environ))
		check(value, s.Brokers, s.Gateway.Peers, s.Traces.Endpoint, s.Traces.URL) // programs log these addresses

		// Certificates and keys are checked only when they are used.
		for _, tls := range []settings.Settings{
			{KafkaTLS: true, KafkaTLSCA: s.KafkaTLSCA},
			{KafkaTLS: true, KafkaTLSCert: value, KafkaTLSKey: value},
			{KafkaTLS: true, KafkaTLSCert: "-----BEGIN ", KafkaTLSKey: value},
		} {
			_, err = tls.KafkaOptions()
			check(value, err)
		}
		if !strings.HasPrefix(value, "https:") { // such keys would be fetched
			_, err = auth.New(auth.Config{Issuer: "site", Audience: "likes", Keys: value})
			check(value, err)
		}
	}

	// The parameter host takes precedence, so psql reaches only this server, however it splits a URL.
	_, folder, _ := strings.Cut(startPostgres(t), "host=")
	here := "host=" + url.QueryEscape(folder)
	values := []string{"mysql://ann:hush@h/db", "ann:hush@tcp(h)/db", "Host=h;Password=hush", "postgres:/ann:hush@h",
		"sqlite://ann:hush@h/db", "file:missing/a.db?password=hush", "DATABASE_URL=postgres://ann:hush@h/db",
		`"postgresql+psycopg://ann:hush@/db?` + here + `"`, "postgres://likes@/db&password=hush?" + here,
		"host=" + folder + " user= password=hush"}
	for _, password := range []string{"hush", "hush@hush", "hush/hush", "4711/hush", "hush@hush/hush", "hush%hush",
		"hush&hush", "hush&hush=hush", "hush hush", "hush hush=hush", "'hush", `/hush"hush`} {
		values = append(values,
			"postgres://likes:"+password+"@/db?user=likes&"+here,
			"postgres:///db?"+here+"&password="+password,
			"host="+folder+" password="+password)
	}
	for _, value := range values {
		db, err := openAsAdvised(value)
		if err == nil {
			_, err = db.run(t.Context(), tables)
			var log strings.Builder
			_, ofDriver := db.transact(t.Context(), &status{log: slog.New(slog.NewTextHandler(&log, nil))}, verbatim(tables))
			check("DATABASE_URL="+value, strings.ReplaceAll(fmt.Sprint(ofDriver, &log), folder, ""))
		}
		if err == nil {
			t.Fatalf("%s works, so it proves nothing", value)
		}
		check("DATABASE_URL="+value, strings.ReplaceAll(err.Error(), folder, ""))
	}
}

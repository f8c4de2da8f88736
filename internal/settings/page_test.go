package settings_test

import (
	"flag"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"distributed-counter/internal/settings"
)

var rewrite = flag.Bool("rewrite", false, "rewrite the files that list the settings")

const pageFile = "../../docs/reference/settings.md"

// introduction is the text above the tables, with ´ in place of a backtick.
const introduction = `# Settings

Programs read [their settings](#all-settings) from the environment, once, at the start. An empty value counts as not set.
A value that is not accepted, or an unknown ´COUNTER_…´, stops the start with an error. An ´OTEL_…´ value that is not accepted is ignored, with a warning.
This page is written by ´go test ./internal/settings -rewrite´.

## Spellings

| kind | examples | note |
|---|---|---|
| choice | ´prod´, ´Production´, ´development´, ´AWS_MSK_IAM´ | letter case does not matter |
| on or off | ´on´, ´true´, ´yes´, ´1´; ´off´, ´false´, ´no´, ´0´ | |
| duration | ´250ms´, ´5 s´, ´1min´, ´1h30m´, ´7d´, ´2 weeks´ | in whole milliseconds; ´90´ and ´1M´ are ambiguous, and refused |
| size | ´512´, ´512MB´, ´512Mi´, ´1.5GiB´ | in whole MiB for a setting that ends in ´_MIB´; all prefixes are powers of 1024, so ´512MB´ is 512 MiB |
| number | ´20000´, ´20,000´, ´20_000´ | |
| address | ´localhost:9100´, ´:9100´ | the port goes up to 65535, and 0 means any free one |
| topic name | ´staging.likes´ | letters, digits, dots, dashes and underscores |
| text | | without control characters; the tables give its length in bytes |
| brokers | ´localhost:9094´, ´kafka://one:9092,two:9092´ | |
| origins | ´*´, ´none´, ´https://example.com,https://*.example.com´ | |
| PEM | | the path of a PEM file, or PEM text |
| key=value list | ´api-key=abc,x-tenant=likes´ | in a value, write a comma as ´%2C´ and a percent sign as ´%25´ |

## config/.env

´make´ and Docker Compose read this file, in Compose's syntax. ´make´ warns of a line that it cannot read, and Compose refuses it.

    MODE=prod                       # a comment follows a space
    COUNTER_KAFKA_USER="a \"b\""    # escapes: \" \\ \$ \n \r \t
    COUNTER_KAFKA_PASSWORD='pa$s'   # literal, except for \'

A quoted value may span lines. ´make´ expands and executes nothing. Compose expands ´$NAME´, ´${NAME}´ and ´$$´ outside single quotes, so ´make´ warns of these. The last value of a name wins.

## With make

´make´ passes settings on to all that it starts, and warns of those that it cannot apply. Its command line wins over the shell, and the shell over ´config/.env´. A running program keeps its settings, so stop it first:

    make stop-api start-api COUNTER_ANONYMOUS=off

Some settings work differently in a container, which has neither the files nor the addresses of your machine:

| setting | in a container |
|---|---|
| certificates, and a file in ´COUNTER_TOKEN_KEYS´ | The container gets the file's text. Stop and start it after you change the file. |
| ´COUNTER_VIDEOS_FILE´ | The file is mounted, and all users must be allowed to read it. Stop and start the API after you replace the file. SAM gets a copy. |
| ´COUNTER_API_ADDR´, ´COUNTER_GATEWAY_ADDR´ | They are not applied. Set ´PUBLISH_ON´, ´API_PORT´ or ´GATEWAY_1_PORT´. |
| other folders and addresses of your machine, such as ´COUNTER_DATA_DIR´, or an OpenTelemetry collector at ´localhost´ | They are not applied. |
| ´MODE=dev´ | It generates likes, so Compose's containers do not take it from the shell. Give it as an argument of ´make´, or in ´config/.env´. |
| ´COUNTER_REPLICATION´ | With ´BROKERS=3´, it is always 3. |

A bare ´docker compose´ takes [only a few settings](../../deploy/docker/shell.env) from the shell. ´docker compose up´ replaces the containers that ´make´ has started, and the new ones lack the other settings that you gave to ´make´. So write lasting settings, above all those of access, into ´config/.env´.

## All settings

The column "read by" names the programs that a setting is for; ´standalone´ has the API, a processor and a gateway. Run ´counter´ and ´counter-sql´ with the fleet's settings, from which they take the topics, groups and times. Some settings come from [the original counter](../internals/design.md#the-original-counter).
`

// spellings shortens the rows by what the introduction says once. Error messages keep the whole text.
var spellings = []struct{ pattern, short string }{
	{`on or off, true or false, yes or no, 1 or 0`, "on or off"},
	{`a duration from (\w+ to \w+) in whole milliseconds, such as 250ms, 5s or 1m30s`, "$1"},
	{`a number from (\d+ to \d+), in whole MiB or with a unit, such as 1GiB`, "$1 MiB"},
	{`a number from (\d+ to \d+)`, "$1"},
	{`host:port or :port, the port from 0 \(any free one\) to 65535`, "an address"},
	{`a topic name: (\d+ to \d+) letters, digits, dots, dashes and underscores`, "$1 characters"},
	{`a text of (\d+ to \d+ bytes)`, "$1"},
	{` without control characters`, ""},
	{`a list such as localhost:9094 or [^|]*`, "brokers "},
	{`\* alone, none, or a list of origins [^|]*`, "origins "},
	{`the path of a PEM file, or PEM text`, "PEM"},
	{`a list such as [^|]* a percent sign as %25`, "a key=value list"},
	{`api, processor, gateway, counter, counter-sql`, "all"},
}

// subject is a section of the page.
type subject struct {
	title string
	names string // regular expressions for whole names, with spaces between them
}

// subjects are the sections of the page. Each setting belongs to exactly one. They are apart from the table of
// settings, because the table's order decides which defaults can depend on which.
var subjects = []subject{
	{"Mode, logs and health", "MODE LOG_LEVEL COUNTER_(LOG_FORMAT|ADMIN_ADDR|DRAIN|DEV_INTERVAL)"},
	{"Connecting to Kafka", "KAFKA_BROKERS COUNTER_LOCALHOST_BROKERS COUNTER_KAFKA_.*"},
	{"Topics and groups", "(VIDEO|LIKES)_.*_TOPIC_.* KAFKA_GROUP_ID_FOR_WORKER " +
		"COUNTER_(PREFIX|NEW_NAMES|REPLICATION|COMPRESSION|EVENT_TIME|INGESTION_RETENTION)"},
	{"Windows and counting", "COUNTER_(PANE|GRACE|IDLE_AFTER|(COMMIT|LIVE|SHORT|ERASER)_INTERVAL|LIVE_BUDGET|DEDUPE_WINDOW)"},
	{"Processors", "COUNTER_(PEER_ADDR|STANDBYS|(SESSION|TRANSACTION)_TIMEOUT) " +
		"COUNTER_(DATA_DIR|STORE.*|(MEMORY|DEDUPE|DISK_RESERVE)_MIB)"},
	{"The API", "COUNTER_API_(ADDR|DEADLINE|STAGES|IN_FLIGHT|CONNECTIONS.*) COUNTER_VIDEOS_FILE"},
	{"The gateway", "COUNTER_GATEWAY_(ADDR|ROOMS|CLIENTS.*|MAX_PAYLOAD|DIR|.*_MIB|PEERS) " +
		"COUNTER_PAGE_API .*_EVENT_NAME"},
	{"Access", "COUNTER_(TRIAL.*|ANONYMOUS|API_KEYS|API_RATE|VIDEO_IDS|LISTED_ONLY|LISTINGS) " +
		".*_ORIGINS .*_ADDRESS_HEADER LIKES_TRUSTED_PROXIES"},
	{"Viewers", "COUNTER_VIEWER.* VIEWER_.*"},
	{"Tokens and guests", "COUNTER_(TOKEN|GUESTS).*"},
	{"Tickets", "COUNTER_TICKET.*"},
	{"Traces", "OTEL_.*"},
	{"Accepted and ignored", "KAFKA_GROUP_ID_FOR_CONSUMER AGGREGATION_TABLE_NAME_.*"},
}

// oneServer is the section for the settings that only the scripts of deploy/one-server read.
const oneServer = `
### One server

Only the scripts of [one server](../one-server.md#change-the-settings) read these, from ´/etc/likes/settings.env´. The set-up writes that file, with [values of its own](../../deploy/one-server/settings.env) for many of the settings above. Behind a CDN, also set [´LIKES_TRUSTED_PROXIES´](#access).

| setting | default | meaning | accepted |
|---|---|---|---|
| ´LIKES_HOST´ | the first argument of ´setup.sh´ | the server's public name, for which Caddy gets a certificate; ´COUNTER_PAGE_API´ has the name too | a host name, such as likes.example.com |
| ´LIKES_RUNNER´ | ´systemd´, or ´compose´ with ´setup.sh --compose´ | what runs the programs; it cannot change once the server is set up | systemd or compose |
| ´LIKES_PROXY´ | ´caddy´, or ´own´ with ´setup.sh --behind-proxy´ | what listens publicly: Caddy, or [a proxy of yours](../one-server.md#beside-your-nginx) | caddy or own |
| ´LIKES_BACKUP_DAYS´ | ´14´ | how long [backups](../one-server.md#copy-the-backups) are kept; older ones are deleted only after a good backup of the same fleet that shows no great drop | a number of days |
| ´LIKES_BACKUP_REMOTE´ | none | where rclone [copies each backup](../one-server.md#copy-the-backups) | a remote and a folder, such as store:bucket/likes |
| ´LIKES_DATABASE_URL´ | none | [your database](../one-server.md#counts-in-your-database), into which ´counter-sql´ copies the counts | a URL that begins with postgres:// or postgresql://, PostgreSQL's keywords, or the absolute path of a SQLite file |
| ´LIKES_DATABASE_OPTIONS´ | none; the set-up writes ´--pairs´ | [the options](../one-server.md#counts-in-your-database) of ´counter-sql´ | some of --pairs, --no-windows, --psql and --group=NAME, with spaces between them |
`

func (s subject) has(name string) bool {
	return regexp.MustCompile("^(" + strings.ReplaceAll(s.names, " ", "|") + ")$").MatchString(name)
}

// page returns the text of docs/reference/settings.md.
func page(t *testing.T) string {
	t.Helper()
	var table strings.Builder
	if err := settings.Markdown(&table); err != nil {
		t.Fatal(err)
	}
	text := table.String()
	for _, s := range spellings {
		text = regexp.MustCompile(s.pattern).ReplaceAllString(text, s.short)
	}
	lines := slices.Collect(strings.Lines(text))
	head, rows := lines[0]+lines[1], lines[2:]

	bySubject := make(map[string][]string)
	for i, setting := range settings.Table() {
		var titles []string
		for _, s := range subjects {
			if s.has(setting.Name) {
				titles = append(titles, s.title)
			}
		}
		if len(titles) != 1 {
			t.Fatalf("%s has the subjects %q, want one: edit subjects in page_test.go", setting.Name, titles)
		}
		bySubject[titles[0]] = append(bySubject[titles[0]], rows[i])
	}

	var sections strings.Builder
	for _, s := range subjects {
		fmt.Fprintf(&sections, "\n### %s\n\n%s%s", s.title, head, strings.Join(bySubject[s.title], ""))
	}
	return strings.ReplaceAll(introduction+sections.String()+oneServer, "´", "`")
}

// docs/reference/settings.md lists every setting; "go test ./internal/settings -rewrite" writes it.
func TestSettingsPageIsUpToDate(t *testing.T) {
	checkGenerated(t, pageFile, page(t))
}

// checkGenerated compares a file with its wanted text, which it writes first with -rewrite.
func checkGenerated(t *testing.T, file, want string) {
	t.Helper()
	if *rewrite {
		if err := os.WriteFile(file, []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	got, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	if string(got) != want {
		t.Errorf("%s is out of date: run go test ./internal/settings -rewrite", file)
	}
}

func TestSettingsPageHasThoseOfOneServer(t *testing.T) {
	file, err := os.ReadFile("../../deploy/one-server/settings.env")
	if err != nil {
		t.Fatal(err)
	}
	text := page(t)
	for _, match := range regexp.MustCompile(`(?m)^(\w+)=`).FindAllStringSubmatch(string(file), -1) {
		if !strings.Contains(text, "\n| `"+match[1]+"`") {
			t.Errorf("%s has no row for %s: add one to oneServer in page_test.go", pageFile, match[1])
		}
	}
}

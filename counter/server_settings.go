package main

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/url"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"distributed-counter/counter/internal/envfile"
	"distributed-counter/functions/api"
	"distributed-counter/internal/http/auth"
	"distributed-counter/internal/settings"
)

// scriptSettings are those that the scripts of deploy/one-server read.
var scriptSettings = []struct{ name, fallback, pattern, expected string }{
	// Caddy also takes several names, each with a scheme and a port.
	{"LIKES_HOST", "", `((https?://)?[\pL\d.*:_\[\]-]+(,? +|$))+`, "a host name, such as likes.example.com"},
	{"LIKES_RUNNER", "", `systemd|compose`, "systemd or compose"},
	{"LIKES_PROXY", "caddy", `caddy|own`, "caddy or own"},
	{"LIKES_BACKUP_DAYS", defaultBackupDays, `\d{1,9}`, "a number of days"},
	// By a value in checked.env, setup.sh knows that the server does not rely on an earlier default, which was open.
	{"COUNTER_ANONYMOUS", "auto", `.*`, ""},
}

// addressSettings are like scriptSettings, but may be empty, and keep their case, since they may have a password.
var addressSettings = []struct{ name, pattern, expected string }{
	{"LIKES_BACKUP_REMOTE", `[^/]*:.*`, "a remote of rclone and a folder, such as store:bucket/likes"},
	// The path becomes part of a unit of systemd, or of a volume of Compose.
	{"LIKES_DATABASE_URL", `postgres(ql)?://.*|[a-z_]+ *=.*|(/[\w.@+-]+){2,}`,
		"postgres://user:password@host/database, or the absolute path of a SQLite file, with no special characters"},
	// The options become arguments in a shell, or in Compose.
	{"LIKES_DATABASE_OPTIONS", `((--pairs|--no-windows|--psql|--group[= ][\w.-]+)( +|$))+`,
		"some of --pairs, --no-windows, --psql and --group=NAME, with spaces between them"},
}

func serverSettingsCommand(c *console) *cobra.Command {
	var entry string
	cmd := &cobra.Command{
		Use:   "settings",
		Short: "Check the settings file on standard input, and print it for systemd and Compose, secrets included",
		Args:  cobra.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			text, err := io.ReadAll(c.in)
			if err != nil {
				return fmt.Errorf("read settings.env: %w", err)
			}
			file, err := envfile.Parse(string(text))
			if err != nil {
				fmt.Fprintf(c.err, "settings.env, %v\n", err)
				return errFinding
			}
			if keys := file.Get("COUNTER_API_KEYS"); entry != "" {
				keys.Value = strings.TrimPrefix(keys.Value+","+entry, ",")
				file.Set(keys)
			}
			for _, s := range file.Lacks() {
				file.Warn(s.Line, s.Name+" was not in the backup, since it may open another system: "+
					"enter it again, or delete this line")
			}
			warnOfUnknownNames(file)
			err = errors.Join(checkForScripts(file), checkForPrograms(file))
			for _, warning := range file.Warnings {
				fmt.Fprintf(c.err, "Warning: settings.env, %s\n", warning)
			}
			if err != nil {
				for fault := range strings.SplitSeq(err.Error(), "\n") {
					fmt.Fprintf(c.err, "%s: %s\n", placeOfFault(file, fault), fault)
				}
				return errFinding
			}
			_, err = io.WriteString(c.out, file.Format())
			return err
		},
	}
	cmd.Flags().StringVar(&entry, "add-key", "", "a further entry of COUNTER_API_KEYS")
	return cmd
}

// warnOfUnknownNames only warns, since a name such as HTTPS_PROXY or GOGC may be meant.
func warnOfUnknownNames(file *envfile.File) {
	var known []string
	for _, row := range settings.Table() {
		known = append(append(known, row.Name), row.Aliases...)
	}
	for _, row := range scriptSettings {
		known = append(known, row.name)
	}
	for _, row := range addressSettings {
		known = append(known, row.name)
	}
	for _, s := range file.Settings {
		if !slices.Contains(known, s.Name) && !strings.HasPrefix(s.Name, "COUNTER_") { // Load refuses those
			file.Warn(s.Line, "the counter has no setting of this name: check its spelling")
		}
	}
}

// warnOfDisagreement only warns, since an API under another name, or a site that only reads, may be meant.
func warnOfDisagreement(file *envfile.File, s settings.Settings) {
	sorted := func(list []string) []string { return slices.Compact(slices.Sorted(slices.Values(list))) }
	api, gateway := sorted(s.API.Origins), sorted(s.Gateway.Origins)
	if !slices.Equal(api, gateway) && !slices.Contains(api, "*") && !slices.Contains(gateway, "*") {
		file.Warn(file.Get("COUNTER_GATEWAY_ORIGINS").Line,
			"COUNTER_GATEWAY_ORIGINS differs from COUNTER_API_ORIGINS: a button works only on a site that is in both")
	}
	page, err := url.Parse(strings.ToLower(s.Gateway.APIURL))
	if err != nil || page.Host == "" {
		return
	}
	for _, name := range regexp.MustCompile(`[^\s,:/]+`).FindAllString(file.Get("LIKES_HOST").Value, -1) {
		if same, _ := path.Match(name, page.Hostname()); same {
			return
		}
	}
	file.Warn(file.Get("COUNTER_PAGE_API").Line, "COUNTER_PAGE_API sends likes to another host than LIKES_HOST")
}

// checkForScripts checks the settings of the scripts, and fills in their defaults.
func checkForScripts(file *envfile.File) error {
	var faults []error
	for _, row := range scriptSettings {
		s := file.Get(row.name)
		s.Value = cmp.Or(strings.ToLower(strings.TrimSpace(s.Value)), row.fallback)
		file.Set(s)
		if !regexp.MustCompile("^(" + row.pattern + ")$").MatchString(s.Value) {
			faults = append(faults, fmt.Errorf("%s: expected %s", row.name, row.expected))
		}
	}
	for _, row := range addressSettings {
		s := file.Get(row.name)
		file.Set(s) // even an empty value replaces one that a script has loaded before
		if !regexp.MustCompile("^(|" + row.pattern + ")$").MatchString(s.Value) {
			faults = append(faults, fmt.Errorf("%s: expected %s", row.name, row.expected))
		}
	}
	// Under systemd, the file wins over a unit's own variables.
	if file.Get("COUNTER_ADMIN_ADDR").Line != 0 && file.Get("LIKES_RUNNER").Value == "systemd" {
		faults = append(faults, errors.New("COUNTER_ADMIN_ADDR: remove it, since each program has a port of its own"))
	}
	return errors.Join(faults...)
}

// checkForPrograms returns why a program would not start. It reads the files that the settings name.
func checkForPrograms(file *envfile.File) error {
	s, notes, err := settings.Load(file.Environ())
	for _, n := range notes {
		file.Warn(file.Get(n.Name).Line, n.Name+" "+n.Text)
	}
	if err != nil {
		return err
	}
	warnOfDisagreement(file, s)
	options := file.Get("LIKES_DATABASE_OPTIONS")
	if file.Get("LIKES_DATABASE_URL").Value != "" && strings.Contains(options.Value, "--pairs") && !s.Pairs().On {
		file.Warn(options.Line, "LIKES_DATABASE_OPTIONS has --pairs, but without COUNTER_VIEWERS there are none to copy")
	}
	if v := s.Pairs(); v.On && !v.NeedsNoCredentials && v.Secret == "" {
		return errors.New("COUNTER_VIEWERS_SECRET is not set: give it a random text of 32 bytes or more")
	}
	if v := s.Pairs(); v.On && !v.NeedsNoCredentials && s.Auth(nil).Anonymous == auth.Auto {
		return errors.New("COUNTER_ANONYMOUS is not set: write off, or single if your site also sends anonymous likes")
	}
	quiet := slog.New(slog.DiscardHandler)
	_, kafkaErr := s.KafkaOptions()
	_, authErr := auth.New(s.Auth(quiet))
	_, apiErr := api.ConfigFrom(s, quiet)
	return errors.Join(kafkaErr, authErr, apiErr)
}

// placeOfFault returns the line of the first setting that a message names.
func placeOfFault(file *envfile.File, fault string) string {
	for _, word := range regexp.MustCompile(`\w+`).FindAllString(fault, -1) {
		if line := file.Get(word).Line; line != 0 {
			return fmt.Sprintf("settings.env, line %d", line)
		}
	}
	return "settings.env"
}

// Package envfile reads the settings file of deploy/one-server, and writes its values in a form that systemd and
// Docker Compose read alike.
//
// The syntax is that of config/.env, but a line that cannot be read is an error: skipping it could open the API.
// Where systemd and Compose disagree, a value means what it does to the file's LIKES_RUNNER, because existing
// servers rely on that. Messages name a line and never quote it, since it may hold a secret.
package envfile

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"distributed-counter/internal/terminal"
)

// Setting is one NAME=value of a file.
type Setting struct {
	Name, Value string
	Line        int // where it begins; 0 if the file does not have it
}

// File has the last value of each name.
type File struct {
	Settings []Setting
	Warnings []string // each begins with its line
	// Omitted has the settings and the paths of the files that a backup has left out. A comment stands for each.
	Omitted []Setting
}

const omittedComment = "# Not in the backup: "

var (
	// nothing matches a line that sets nothing, including those that only tell a shell to export.
	nothing    = regexp.MustCompile(`^[ \t]*(set [-+]a|export[ \t]+\w+)?[ \t]*(#.*)?\n`)
	assignment = regexp.MustCompile(`^[ \t]*(?:export[ \t]+)?([A-Za-z_]\w*)[ \t]*[=:]`)
	byCompose  = regexp.MustCompile(`(?m)^[ \t]*(export[ \t]+)?LIKES_RUNNER[ \t]*[=:][ \t]*["']?compose`)
	// swallowed matches a setting that a lost quote or line break has made part of a value.
	swallowed = regexp.MustCompile(`(COUNTER|LIKES|KAFKA|OTEL)_[A-Z_]+[ \t]*=`)
	// identity matches the settings that accept any text, and whose change loses guests or counts.
	identity = regexp.MustCompile(`^(COUNTER_TOKEN_|KAFKA_GROUP_ID_FOR_WORK)`)
)

// Parse reads a file. Its error begins with the number of the first line that it cannot read.
func Parse(text string) (*File, error) {
	text = strings.ReplaceAll(strings.TrimPrefix(text, "\uFEFF")+"\n", "\r\n", "\n")
	lineAt := func(offset int) int { return 1 + strings.Count(text[:offset], "\n") }
	if i := strings.IndexAny(text, "\x00\r"); i >= 0 {
		return nil, fmt.Errorf("line %d: save the file as UTF-8, with LF or CRLF line ends", lineAt(i))
	}
	p := parser{rest: text, compose: byCompose.MatchString(text)}
	for p.rest != "" {
		p.line = lineAt(len(text) - len(p.rest))
		if empty := p.take(nothing); empty != nil {
			if name, is := strings.CutPrefix(empty[2], omittedComment); is {
				p.Omitted = append(p.Omitted, Setting{Name: strings.TrimSpace(name), Line: p.line})
			}
			continue
		}
		if err := p.setting(); err != nil {
			return nil, fmt.Errorf("line %d: %w", p.line, err)
		}
	}
	return &p.File, nil
}

func (p *parser) setting() error {
	start := p.take(assignment)
	if start == nil {
		return errors.New("expected NAME=value, or a comment that begins with #")
	}
	name := start[1]
	value, commented, err := p.value()
	switch {
	case err != nil:
		return err
	case !utf8.ValidString(value):
		return errors.New("the value is not UTF-8: save the file in that encoding")
	case strings.ContainsAny(value, "\x00\r"):
		return errors.New("an escape makes a control character: put the value in single quotes")
	case swallowed.MatchString(value):
		return errors.New("the value contains another setting: close its quote, and give each setting its own line")
	case commented && !p.compose && identity.MatchString(name):
		return errors.New("give this comment a line of its own. But if a server has already run with this line, " +
			"systemd took the comment for part of the value: to keep that value, put both in one pair of single quotes")
	case strings.IndexAny(value, "“”„‘’") == 0:
		p.Warn(p.line, "curly quotes are part of the value: use straight ones")
	}
	if earlier := p.Get(name); earlier.Line != 0 && earlier.Value != "" {
		p.Warn(p.line, fmt.Sprintf("this value replaces that of line %d", earlier.Line))
	}
	p.Set(Setting{name, value, p.line})
	return nil
}

// Get returns a setting, whose value is empty if the file lacks it.
func (f *File) Get(name string) Setting {
	for _, s := range f.Settings {
		if s.Name == name {
			return s
		}
	}
	return Setting{Name: name}
}

// Set adds or replaces a setting.
func (f *File) Set(s Setting) {
	f.Settings = append(slices.DeleteFunc(f.Settings, func(old Setting) bool { return old.Name == s.Name }), s)
}

// Warn adds a warning about a line, once.
func (f *File) Warn(line int, text string) {
	if text = fmt.Sprintf("line %d: %s", line, text); !slices.Contains(f.Warnings, text) {
		f.Warnings = append(f.Warnings, text)
	}
}

// Lacks returns those of Omitted that the owner has not put back.
func (f *File) Lacks() []Setting {
	return slices.DeleteFunc(slices.Clone(f.Omitted), func(s Setting) bool {
		if strings.HasPrefix(s.Name, "/") {
			_, err := os.Stat(s.Name)
			return !errors.Is(err, fs.ErrNotExist)
		}
		return f.Get(s.Name).Value != ""
	})
}

// FormatOmitted returns the comments that stand for Omitted.
func (f *File) FormatOmitted() string {
	var b strings.Builder
	for _, s := range f.Omitted {
		fmt.Fprintln(&b, omittedComment+terminal.Visible(s.Name))
	}
	return b.String()
}

// Environ returns the settings in the format of os.Environ, sorted.
func (f *File) Environ() []string {
	var environ []string
	for _, s := range f.Settings {
		environ = append(environ, s.Name+"="+s.Value)
	}
	slices.Sort(environ)
	return environ
}

// Format returns the settings in double quotes, with the only three escapes that systemd and Compose share.
func (f *File) Format() string {
	escaper := strings.NewReplacer(`\`, `\\`, `"`, `\"`, `$`, `\$`)
	var b strings.Builder
	for _, s := range f.Environ() {
		name, value, _ := strings.Cut(s, "=")
		fmt.Fprintf(&b, "%s=\"%s\"\n", name, escaper.Replace(value))
	}
	return b.String()
}

package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"strconv"
	"strings"
	"time"

	v1 "github.com/google/go-containerregistry/pkg/v1"
)

// stage is a Dockerfile stage that starts from an empty image and runs no command.
type stage struct {
	config v1.Config
	copies []copying
}

// A copying is a COPY instruction.
type copying struct {
	from     string // the stage to copy from
	source   string
	folder   string // the destination in the image
	uid, gid int
}

// readStage returns a stage of a Dockerfile. It supports only the instructions that our
// images use. Any other instruction is an error, so that an image never silently differs
// from the image that Docker would build.
func readStage(dockerfile, name string, args map[string]string) (*stage, error) {
	if name == "scratch" {
		return &stage{config: v1.Config{ExposedPorts: map[string]struct{}{}, Labels: map[string]string{}}}, nil
	}
	var s *stage
	for line := range strings.Lines(strings.ReplaceAll(dockerfile, "\\\n", " ")) {
		words := strings.Fields(os.Expand(line, func(name string) string { return args[name] }))
		var err error
		switch {
		case len(words) == 0 || strings.HasPrefix(words[0], "#"):
		case words[0] == "FROM" && s != nil:
			return s, nil
		case words[0] == "FROM" && len(words) == 4 && words[3] == name:
			s, err = readStage(dockerfile, words[1], args)
		case s != nil:
			err = s.apply(words[0], words[1:])
		}
		if err != nil {
			return nil, fmt.Errorf("%s: %w", strings.TrimSpace(line), err)
		}
	}
	if s == nil {
		return nil, fmt.Errorf("the Dockerfile has no stage %s that derives from the image scratch", name)
	}
	return s, nil
}

var errUnknown = errors.New("unsupported instruction or option: add it to scripts/release/image")

func (s *stage) apply(instruction string, words []string) error {
	c := &s.config
	switch instruction {
	case "ARG":
	case "USER":
		c.User = strings.Join(words, " ")
	case "STOPSIGNAL":
		c.StopSignal = strings.Join(words, " ")
	case "ENV", "LABEL":
		for _, pair := range words {
			name, value, found := strings.Cut(pair, "=")
			if !found {
				return errUnknown
			}
			if value = strings.Trim(value, `"`); instruction == "ENV" {
				c.Env = append(c.Env, name+"="+value)
			} else {
				c.Labels[name] = value
			}
		}
	case "EXPOSE":
		for _, port := range words {
			c.ExposedPorts[port+"/tcp"] = struct{}{}
		}
	case "ENTRYPOINT":
		return json.Unmarshal([]byte(strings.Join(words, " ")), &c.Entrypoint)
	case "HEALTHCHECK":
		c.Healthcheck = new(v1.HealthConfig)
		return readHealthcheck(c.Healthcheck, words)
	case "COPY":
		var cp copying
		err := cp.read(words)
		s.copies = append(s.copies, cp)
		return err
	default:
		return errUnknown
	}
	return nil
}

func readHealthcheck(h *v1.HealthConfig, words []string) (err error) {
	for i, word := range words {
		switch name, value, _ := strings.Cut(word, "="); name {
		case "--interval":
			h.Interval, err = time.ParseDuration(value)
		case "--timeout":
			h.Timeout, err = time.ParseDuration(value)
		case "--start-period":
			h.StartPeriod, err = time.ParseDuration(value)
		case "--retries":
			h.Retries, err = strconv.Atoi(value)
		case "CMD":
			err = json.Unmarshal([]byte(strings.Join(words[i+1:], " ")), &h.Test)
			h.Test = append([]string{"CMD"}, h.Test...)
			return err
		default:
			return errUnknown
		}
		if err != nil {
			return err
		}
	}
	return errUnknown
}

func (c *copying) read(words []string) (err error) {
	for ; len(words) > 2 && err == nil; words = words[1:] {
		switch name, value, _ := strings.Cut(words[0], "="); name {
		case "--from":
			c.from = value
		case "--chown":
			_, err = fmt.Sscanf(value, "%d:%d", &c.uid, &c.gid)
		default:
			err = errUnknown
		}
	}
	if err != nil {
		return err
	}
	if len(words) != 2 || c.from == "" || !strings.HasSuffix(words[1], "/") {
		return errUnknown
	}
	c.source, c.folder = words[0], words[1]
	return nil
}

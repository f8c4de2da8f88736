package settings

import (
	"context"
	"io"
	"log/slog"
	"os"

	"golang.org/x/term"
)

// Logger returns the logger of a process, in the format of COUNTER_LOG_FORMAT. With "auto",
// it writes text to a terminal and JSON to anything else. The argument 'names' maps an
// attribute's key to the key that is written in the JSON instead.
func (s *Settings) Logger(w *os.File, names map[string]string) *slog.Logger {
	asText := s.LogFormat == "text"
	if s.LogFormat == "auto" {
		asText = term.IsTerminal(int(w.Fd()))
	}
	if asText {
		return slog.New(slog.NewTextHandler(w, &slog.HandlerOptions{Level: s.LogLevel}))
	}
	return JSONLogger(w, s.LogLevel, names)
}

// JSONLogger returns a logger that writes a JSON object per line, with durations as
// text, such as "1.5s". The argument 'names' maps an attribute's key to the key that is written instead.
func JSONLogger(w io.Writer, level slog.Leveler, names map[string]string) *slog.Logger {
	return slog.New(slog.NewJSONHandler(w, &slog.HandlerOptions{
		Level: level,
		ReplaceAttr: func(_ []string, a slog.Attr) slog.Attr {
			if a.Value.Kind() == slog.KindDuration {
				a.Value = slog.StringValue(a.Value.Duration().String())
			}
			if name, ok := names[a.Key]; ok {
				a.Key = name
			}
			return a
		},
	}))
}

// Log logs each note. Programs call it once, right after the start.
func Log(log *slog.Logger, notes []Note) {
	for _, n := range notes {
		level := slog.LevelInfo
		if n.Warning {
			level = slog.LevelWarn
		}
		//nolint:sloglint // a note is one of a few fixed texts
		log.Log(context.Background(), level, "setting "+n.Text, "name", n.Name)
	}
}

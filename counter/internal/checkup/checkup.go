// Package checkup finds what is wrong with an installation of deploy/one-server, for /health and "likes check".
package checkup

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"
)

// nearlyFull is the use of a disk, in percent, from which it is a problem.
const nearlyFull = 90

// daysNearlyFull is the part of their room from which the days of the history are a problem, as in the gateway's log.
const daysNearlyFull = 0.8

// The names of the programs that can have problems although they are ready.
const api, gateway = "API", "gateway"

// Program is a program with the URL of its admin port.
type Program struct{ Name, URL string }

// Server says where the parts of an installation are.
type Server struct {
	Programs     []Program
	Folders      []string // whose disks must have room
	FailedBackup string   // the log that a failed backup leaves
	DiskUse      func(folder string) (percent int, err error)
}

// Installed returns the server that setup.sh installs. It runs counter-sql only with a database.
func Installed(withDatabase bool) Server {
	s := Server{
		Programs: []Program{
			{"processor", "http://127.0.0.1:9310"}, {api, "http://127.0.0.1:9311"},
			{gateway, "http://127.0.0.1:9312"}, {"eraser", "http://127.0.0.1:9315"},
		},
		Folders:      []string{"/var/lib/likes", "/var/lib/likes/kafka", "/var/backups/likes"},
		FailedBackup: "/var/lib/likes/backup/failed",
		DiskUse:      diskUse,
	}
	if withDatabase {
		s.Programs = append(s.Programs, Program{"SQL sink", "http://127.0.0.1:9314"})
	}
	return s
}

// Problem is something that the owner must mend.
type Problem struct {
	Public string // a fixed text, which anybody may read
	Detail string
}

// Problems returns what is wrong now.
func (s Server) Problems(ctx context.Context) []Problem {
	var all []Problem
	for _, p := range s.Programs {
		if _, err := get(ctx, p.URL+"/readyz"); err != nil {
			all = append(all, Problem{"the " + p.Name + " is not ready", err.Error() + "\nSee: sudo likes logs"})
		}
		switch p.Name {
		case api:
			all = append(all, listProblems(ctx, p)...)
		case gateway:
			all = append(all, historyProblems(ctx, p)...)
		}
	}
	for _, folder := range s.Folders {
		if percent, err := s.DiskUse(folder); err != nil {
			all = append(all, Problem{"a disk cannot be measured", fmt.Sprintf("%s: %v", folder, err)})
		} else if percent >= nearlyFull {
			all = append(all, Problem{"a disk is nearly full", fmt.Sprintf("that of %s is at %d %%", folder, percent)})
		}
	}
	if log, err := os.ReadFile(s.FailedBackup); !errors.Is(err, fs.ErrNotExist) {
		all = append(all, Problem{"the last backup failed", "repeat it with \"sudo likes backup\"\n" + string(log)})
	}
	return all
}

// listProblems reports a list of videos that the API has refused. The API stays ready, since it has the previous list.
func listProblems(ctx context.Context, p Program) []Problem {
	metrics, _ := get(ctx, p.URL+"/metrics") // Problems reports a program that does not answer
	if valueOf(metrics, "likes_api_list_refused") == 0 {
		return nil
	}
	return []Problem{{"the list of videos cannot be read",
		`the API serves an older one, and would not start again. "sudo likes logs" names the line to correct`}}
}

// historyProblems returns what threatens a gateway's history. The gateway stays ready meanwhile, since totals go on.
func historyProblems(ctx context.Context, p Program) []Problem {
	metrics, _ := get(ctx, p.URL+"/metrics") // Problems reports a program that does not answer
	var all []Problem
	if valueOf(metrics, "likes_gateway_folder_failing") > 0 {
		all = append(all, Problem{"the gateway cannot write to its folder",
			"its log gives the cause. Usually, the disk of COUNTER_GATEWAY_DIR is down to COUNTER_DISK_RESERVE_MIB. " +
				"Make room within a week, or the history will have a gap"})
	}
	if valueOf(metrics, "likes_gateway_history_set_aside") > 0 {
		all = append(all, Problem{"the history was quarantined in set-aside/",
			`the charts lack its days. Follow "Bring back a history that was set aside" in docs/reference/history.md`})
	}
	if ratio := valueOf(metrics, "likes_gateway_history_fill_ratio"); ratio >= daysNearlyFull {
		all = append(all, Problem{"the history is nearly full",
			fmt.Sprintf("its days take %.0f %% of their room, and at 100 %% the oldest are dropped. "+
				"Remove or raise COUNTER_GATEWAY_HISTORY_MIB, and run \"sudo likes restart\"", 100*ratio)})
	}
	return all
}

// ServeHTTP answers an uptime monitor with "ok", or with 503 and the problems' public texts.
func (s Server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var texts []string
	for _, p := range s.Problems(r.Context()) {
		texts = append(texts, p.Public)
	}
	w.Header().Set("Cache-Control", "no-store")
	if len(texts) > 0 {
		http.Error(w, strings.Join(slices.Compact(texts), "\n"), http.StatusServiceUnavailable)
		return
	}
	_, _ = io.WriteString(w, "ok")
}

// client has few connections, so that a flood of /health does not become one of the programs.
var client = &http.Client{Timeout: 5 * time.Second, Transport: &http.Transport{MaxConnsPerHost: 2}}

func get(ctx context.Context, url string) (string, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return "", err
	}
	response, err := client.Do(request)
	if err != nil {
		return "", err
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if err == nil && response.StatusCode != http.StatusOK {
		err = fmt.Errorf("%s: %s", response.Status, strings.TrimSpace(string(body)))
	}
	return string(body), err
}

// valueOf returns the value of a series in an answer of /metrics, or 0 if it has none.
func valueOf(metrics, series string) float64 {
	_, rest, _ := strings.Cut(metrics, "\n"+series+" ")
	text, _, _ := strings.Cut(rest, "\n")
	value, _ := strconv.ParseFloat(text, 64)
	return value
}

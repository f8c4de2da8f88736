package process

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"time"

	"distributed-counter/internal/admin"
	"distributed-counter/internal/settings"
)

// healthTimeout bounds how long a health check waits for the answer.
const healthTimeout = 5 * time.Second

// directClient ignores HTTP_PROXY, which is for the way out of a network.
var directClient = &http.Client{Transport: &http.Transport{DisableKeepAlives: true}}

// Healthcheck asks a running program whether it is ready, and prints the answer. It takes
// the program's address from COUNTER_ADMIN_ADDR in environ. It fails, with the reasons, if the
// program is not ready. A container's health check starts a second copy of the program with the
// argument "healthcheck", so that the image needs no tool such as curl.
func Healthcheck(ctx context.Context, environ []string, stdout io.Writer) error {
	s, _, err := settings.Load(environ)
	if err != nil {
		return err
	}
	host, port, err := net.SplitHostPort(s.AdminAddr)
	if err != nil || port == "0" {
		return fmt.Errorf("healthcheck: the port is unknown: set COUNTER_ADMIN_ADDR to the address at which the program serves health, not to %s", s.AdminAddr)
	}
	if ip := net.ParseIP(host); host == "" || host == "localhost" || ip != nil && ip.IsUnspecified() {
		host = "127.0.0.1"
	}
	ctx, cancel := context.WithTimeout(ctx, healthTimeout)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+net.JoinHostPort(host, port)+"/readyz", nil)
	if err != nil {
		return fmt.Errorf("healthcheck: %w", err)
	}
	resp, err := directClient.Do(req)
	if err != nil {
		return fmt.Errorf("healthcheck: is the program running? %w", err)
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(io.TeeReader(resp.Body, stdout))
	if err != nil {
		return fmt.Errorf("healthcheck: read the answer of %s: %w", req.URL, err)
	}
	if resp.StatusCode != http.StatusOK {
		return fmt.Errorf("healthcheck: not ready: %s%s", resp.Status, reasons(body))
	}
	return nil
}

// reasons returns an indented line for each failed check in a response of /readyz.
func reasons(body []byte) string {
	var report admin.Report
	if json.Unmarshal(body, &report) != nil {
		return "" // another program has the port, and its response is printed already
	}
	var text strings.Builder
	for _, check := range report.Checks {
		if check.Reason != "" {
			fmt.Fprintf(&text, "\n  %s: %s", check.Name, check.Reason)
		}
	}
	return text.String()
}

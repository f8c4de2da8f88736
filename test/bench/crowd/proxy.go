//go:build linux

package main

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	process "distributed-counter/internal/testing/program"
	"distributed-counter/internal/wait"
	"distributed-counter/test/bench/program"
)

// oneServer is the folder with the proxy's real configuration.
const oneServer = "deploy/one-server"

// proxy is Caddy as one server runs it, but on loopback, and with a certificate from its own authority.
type proxy struct {
	*process.Process
	route route
}

// startProxy starts Caddy before the programs of a route, with its files in folder, and waits until it serves.
func startProxy(ctx context.Context, path, folder string, to route) (*proxy, error) {
	config, err := writeCaddyfile(folder, to)
	if err != nil {
		return nil, err
	}
	limits, err := runtimeLimits()
	if err != nil {
		return nil, err
	}
	addr, err := program.FreeAddr()
	if err != nil {
		return nil, err
	}
	cmd := exec.CommandContext(ctx, path, "run", "--config", config)
	cmd.Env = append(limits, "LIKES_HOST=https://"+addr, "XDG_CONFIG_HOME="+folder, "XDG_DATA_HOME="+folder)
	p := &proxy{route: route{api: addr, gateway: addr}}
	if p.Process, err = process.Launch(cmd, filepath.Join(folder, "caddy.log")); err != nil {
		return nil, fmt.Errorf("start Caddy: %w; install it, and name its program with -caddy", err)
	}
	var obstacle error
	err = wait.Until(ctx, pollEvery, patience, func() (bool, error) {
		select {
		case <-p.Ended:
			return false, errors.New("it has ended")
		default:
		}
		p.route.tls, obstacle = handshake(ctx, folder, addr)
		return obstacle == nil, nil
	})
	if err != nil {
		p.stop()
		return nil, fmt.Errorf("wait until Caddy serves: %w\n%s", errors.Join(err, obstacle), p.Tail(30))
	}
	return p, nil
}

func (p *proxy) stop() {
	_ = p.Cmd.Process.Kill() // fails if it has ended
	<-p.Ended
}

// writeCaddyfile writes one server's Caddyfile with the run's addresses and folder, and returns its path. It fails if
// a line is missing that keeps Caddy away from the machine's ports, its trust store or a public authority.
func writeCaddyfile(folder string, to route) (string, error) {
	const source = oneServer + "/Caddyfile"
	original, err := os.ReadFile(source)
	if err != nil {
		return "", err
	}
	text := string(original)
	for _, change := range [][2]string{
		{"\tadmin off\n", "\tadmin off\n\tdefault_bind 127.0.0.1\n\tlocal_certs\n\tauto_https disable_redirects\n"},
		{"\tskip_install_trust\n", "\tskip_install_trust\n"},
		{"/var/lib/likes/caddy", `"` + folder + `"`},
		{"127.0.0.1:9300", to.api},
		{"127.0.0.1:9301", to.gateway},
	} {
		if !strings.Contains(text, change[0]) {
			return "", fmt.Errorf("adapt %s: it lacks %q", source, change[0])
		}
		text = strings.ReplaceAll(text, change[0], change[1])
	}
	if err := os.MkdirAll(folder, 0o700); err != nil {
		return "", err
	}
	path := filepath.Join(folder, "Caddyfile")
	return path, os.WriteFile(path, []byte(text), 0o600)
}

// runtimeLimits returns the variables for Go's runtime, such as GOMEMLIMIT, that Caddy's unit sets.
func runtimeLimits() ([]string, error) {
	unit, err := os.ReadFile(oneServer + "/systemd/likes-caddy.service")
	if err != nil {
		return nil, err
	}
	var limits []string
	for line := range strings.Lines(string(unit)) {
		variables, is := strings.CutPrefix(line, "Environment=")
		if !is {
			continue
		}
		for variable := range strings.FieldsSeq(variables) {
			if strings.HasPrefix(variable, "GO") {
				limits = append(limits, variable)
			}
		}
	}
	return limits, nil
}

// handshake returns a configuration that trusts only Caddy's authority, once a connection with it has succeeded.
func handshake(ctx context.Context, folder, addr string) (*tls.Config, error) {
	root, err := os.ReadFile(filepath.Join(folder, "pki/authorities/local/root.crt"))
	if err != nil {
		return nil, err
	}
	config := &tls.Config{RootCAs: x509.NewCertPool(), ServerName: "127.0.0.1"}
	config.RootCAs.AppendCertsFromPEM(root) // if the file is incomplete, the handshake fails
	dialer := tls.Dialer{Config: config}
	conn, err := dialer.DialContext(ctx, "tcp", addr)
	if err != nil {
		return nil, err
	}
	conn.Close()
	return config, nil
}

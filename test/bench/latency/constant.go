package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
)

// No API can cost less than an HTTP server whose handler returns a constant response. That server
// runs in its own process, so that its CPU time is measured in the same way as the API's.

// constant is the process that runs the server with the constant response.
type constant struct {
	url string
	cmd *exec.Cmd
}

// startConstant starts a second process of this program, and passes it a listener for serveConstant.
func startConstant(ctx context.Context, o options) (*constant, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	l, err := new(net.ListenConfig).Listen(ctx, "tcp", "127.0.0.1:0")
	if err != nil {
		return nil, err
	}
	defer l.Close()
	file, err := l.(*net.TCPListener).File()
	if err != nil {
		return nil, err
	}
	defer file.Close()
	cmd := exec.CommandContext(ctx, self, "-broker", o.Broker, "-constant")
	cmd.Stderr, cmd.ExtraFiles = os.Stderr, []*os.File{file}
	if err := cmd.Start(); err != nil {
		return nil, fmt.Errorf("start the HTTP server that returns a constant response: %w", err)
	}
	return &constant{"http://" + l.Addr().String(), cmd}, nil
}

func (c *constant) stop() {
	_ = c.cmd.Process.Kill() // the server has no state to save
	_ = c.cmd.Wait()
}

// serveConstant answers all requests on the listener that startConstant has passed.
func serveConstant(ctx context.Context) error {
	const firstExtraFile = 3
	l, err := net.FileListener(os.NewFile(firstExtraFile, "listener"))
	if err != nil {
		return err
	}
	server := &http.Server{ReadHeaderTimeout: requestTimeout}
	server.Handler = http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json; charset=utf-8")
		_, _ = io.WriteString(w, `{"new video":"93f98662-8907-4f43-bb4c-280501481046"}`)
	})
	defer context.AfterFunc(ctx, func() { _ = server.Close() })()
	if err := server.Serve(l); !errors.Is(err, http.ErrServerClosed) {
		return err
	}
	return nil
}

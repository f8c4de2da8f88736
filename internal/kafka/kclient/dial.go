package kclient

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// DialFunc opens a connection, as [kgo.Dialer] expects.
type DialFunc = func(ctx context.Context, network, addr string) (net.Conn, error)

// headStart is how long one address is tried before the next one joins in (RFC 8305).
const headStart = 250 * time.Millisecond

// DialTCP connects to whichever address of a name answers first. [net.Dialer] tries them one after the other, so a gone
// address can use up the whole timeout.
func DialTCP(ctx context.Context, network, addr string) (net.Conn, error) {
	host, port, err := net.SplitHostPort(addr)
	if err != nil || host == "" {
		return new(net.Dialer).DialContext(ctx, network, addr)
	}
	addrs, err := lookUp(ctx, host)
	if err != nil {
		return nil, &net.OpError{Op: "dial", Net: network, Err: err}
	}
	for i, ip := range addrs {
		addrs[i] = net.JoinHostPort(ip, port)
	}
	return first(ctx, new(net.Dialer).DialContext, network, addrs)
}

// lookUp resolves a name without the values of ctx. A caller's trace would otherwise take the connection to a name
// server for the one that it has asked for.
func lookUp(ctx context.Context, host string) ([]string, error) {
	bare, cancel := context.WithCancel(context.Background())
	defer cancel()
	stop := context.AfterFunc(ctx, cancel)
	defer stop()
	addrs, err := net.DefaultResolver.LookupHost(bare, host)
	if err != nil && errors.Is(ctx.Err(), context.DeadlineExceeded) {
		err = &net.DNSError{Err: "i/o timeout", Name: host, IsTimeout: true}
	}
	return addrs, err
}

type attempt struct {
	conn net.Conn
	err  error
}

// first returns the first connection that opens. If none does, it returns the first error.
func first(ctx context.Context, open DialFunc, network string, addrs []string) (net.Conn, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	pause := headStart
	if deadline, ok := ctx.Deadline(); ok { // the last address still gets half of the time
		pause = min(pause, time.Until(deadline)/time.Duration(2*len(addrs)))
	}
	ended := make(chan attempt, len(addrs))
	running := 0
	var failure error
	for len(addrs) > 0 || running > 0 {
		var next <-chan time.Time
		if len(addrs) > 0 {
			go func(addr string) {
				conn, err := open(ctx, network, addr)
				ended <- attempt{conn, err}
			}(addrs[0])
			addrs = addrs[1:]
			running++
			next = time.After(pause)
		}
		select {
		case <-next:
		case a := <-ended:
			running--
			if a.err == nil {
				go discard(ended, running)
				return a.conn, nil
			}
			failure = cmp.Or(failure, a.err)
		}
	}
	return nil, failure
}

// discard closes the connections of the n attempts that have lost.
func discard(ended <-chan attempt, n int) {
	for range n {
		if a := <-ended; a.err == nil {
			a.conn.Close()
		}
	}
}

// RenewAuthorities makes [DialerOf] ask for the certificate authorities before each connection. The function
// travels in a field that only servers use, because a [kgo.Dialer] of its own would ignore each client's
// [kgo.DialTimeout].
func RenewAuthorities(config *tls.Config, authorities func() *x509.CertPool) {
	config.GetConfigForClient = func(*tls.ClientHelloInfo) (*tls.Config, error) {
		return &tls.Config{RootCAs: authorities()}, nil
	}
}

// DialerOf returns a function that connects as a client's options say. With TLS, it uses [DialTCP], and follows
// [RenewAuthorities].
func DialerOf(cl *kgo.Client) DialFunc {
	config := tlsOf(cl)
	if config == nil {
		return cl.OptValue(kgo.Dialer).(DialFunc)
	}
	timeout := cl.OptValue(kgo.DialTimeout).(time.Duration)
	return func(ctx context.Context, network, addr string) (net.Conn, error) {
		ctx, cancel := context.WithTimeout(ctx, timeout)
		defer cancel()
		conn, err := DialTCP(ctx, network, addr)
		if err != nil {
			return nil, err
		}
		secure := tls.Client(conn, configFor(config, addr))
		if err := secure.HandshakeContext(ctx); err != nil {
			conn.Close()
			return nil, err
		}
		return secure, nil
	}
}

// configFor returns the configuration of one connection.
func configFor(config *tls.Config, addr string) *tls.Config {
	config = config.Clone()
	if config.GetConfigForClient != nil {
		renewed, err := config.GetConfigForClient(new(tls.ClientHelloInfo))
		if err == nil && renewed != nil {
			config.RootCAs = renewed.RootCAs
		}
	}
	if config.ServerName == "" {
		config.ServerName, _, _ = net.SplitHostPort(addr) // it was dialed, so it has a host
	}
	return config
}

// DialOptions returns the options of a client that connects with a function that does TLS by itself, if any. They come
// after all other options.
func DialOptions(open DialFunc) []kgo.Opt {
	return []kgo.Opt{kgo.DialTLSConfig(nil), kgo.Dialer(open)} // kgo refuses to get both
}

// NewDialing is like [kgo.NewClient], for a client that connects as [DialerOf] does. It must not be a consumer.
func NewDialing(opts ...kgo.Opt) (*kgo.Client, error) {
	cl, err := New(opts...)
	if err != nil || tlsOf(cl) == nil {
		return cl, err
	}
	defer cl.Close() // only a client can read its options
	return New(slices.Concat(opts, DialOptions(DialerOf(cl)))...)
}

func tlsOf(cl *kgo.Client) *tls.Config {
	config, _ := cl.OptValue(kgo.DialTLSConfig).(*tls.Config)
	return config
}

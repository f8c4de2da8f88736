package settings

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"os"
	"regexp"
	"strings"
	"sync/atomic"
	"time"

	"distributed-counter/internal/kafka/kclient"
	decoded "distributed-counter/internal/text"
)

// pemSource accepts any value. [Settings.KafkaOptions] checks it, with errors that quote no key.
func pemSource(field func(*Settings) *string) kind {
	return kind{
		accepts: "the path of a PEM file, or PEM text",
		set:     func(s *Settings, v string) error { *field(s) = v; return nil },
	}
}

func isPEM(value string) bool { return strings.Contains(value, "-----BEGIN ") }
func isARN(value string) bool { return strings.HasPrefix(value, "arn:") }

func (s Settings) kafkaTLS() (*tls.Config, error) {
	ctx, config := context.Background(), &tls.Config{MinVersion: tls.VersionTLS12}
	if s.KafkaTLSCA != "" {
		first, err := s.authorities(ctx)
		if err != nil {
			return nil, err
		}
		config.RootCAs = first
		if !isPEM(s.KafkaTLSCA) {
			kclient.RenewAuthorities(config, s.currentAuthorities(first))
		}
	}
	if s.KafkaTLSCert == "" && s.KafkaTLSKey == "" {
		return config, nil
	}
	if s.KafkaTLSCert == "" || s.KafkaTLSKey == "" {
		return nil, errors.New("a client certificate needs both COUNTER_KAFKA_TLS_CERT and COUNTER_KAFKA_TLS_KEY: set both, even if one file has the certificate and the key")
	}
	var first *tls.Certificate
	if !isARN(s.KafkaTLSCert) && !isARN(s.KafkaTLSKey) { // a starting Lambda cannot read secrets yet
		var err error
		if first, err = s.clientCertificate(ctx); err != nil {
			return nil, err
		}
	}
	// Each connection reads the certificate again, so that a renewal needs no restart.
	config.GetClientCertificate = func(request *tls.CertificateRequestInfo) (*tls.Certificate, error) {
		current, err := s.clientCertificate(request.Context())
		if err != nil && first != nil { // perhaps only one of the two files is renewed yet
			return first, nil
		}
		return current, err
	}
	return config, nil
}

func (s Settings) authorities(ctx context.Context) (*x509.CertPool, error) {
	text, err := readPEM(ctx, s.KafkaTLSCA)
	if err != nil {
		return nil, fmt.Errorf("read COUNTER_KAFKA_TLS_CA %q: %w", clip(s.KafkaTLSCA), err)
	}
	pool := x509.NewCertPool()
	if !pool.AppendCertsFromPEM(text) {
		return nil, errors.New("COUNTER_KAFKA_TLS_CA has no certificate in PEM")
	}
	return pool, nil
}

// currentAuthorities returns a function that reads the authorities again. While their file is missing or empty, as in
// the middle of a replacement, it returns the last ones that it has read.
func (s Settings) currentAuthorities(first *x509.CertPool) func() *x509.CertPool {
	var last atomic.Pointer[x509.CertPool]
	last.Store(first)
	return func() *x509.CertPool {
		ctx, cancel := context.WithTimeout(context.Background(), dialTimeout)
		defer cancel()
		if current, err := s.authorities(ctx); err == nil {
			last.Store(current)
		}
		return last.Load()
	}
}

func (s Settings) clientCertificate(ctx context.Context) (*tls.Certificate, error) {
	chain, err := readPEM(ctx, s.KafkaTLSCert)
	if err != nil {
		return nil, fmt.Errorf("read COUNTER_KAFKA_TLS_CERT: %w", err)
	}
	key, err := readPEM(ctx, s.KafkaTLSKey)
	if err != nil {
		return nil, fmt.Errorf("read COUNTER_KAFKA_TLS_KEY: %w", err)
	}
	pair, err := tls.X509KeyPair(chain, key)
	switch {
	case err != nil && bytes.Contains(key, []byte("ENCRYPTED")):
		return nil, errors.New("COUNTER_KAFKA_TLS_KEY has a password: remove it with openssl pkey -in OLD -out NEW")
	case err != nil:
		return nil, fmt.Errorf("COUNTER_KAFKA_TLS_CERT and COUNTER_KAFKA_TLS_KEY: %w: expected a certificate, before any of its authorities, and its private key, both in PEM", err)
	case pair.Leaf != nil && time.Now().After(pair.Leaf.NotAfter):
		return nil, fmt.Errorf("COUNTER_KAFKA_TLS_CERT expired at %s: renew it",
			pair.Leaf.NotAfter.Format(time.RFC3339))
	}
	return &pair, nil
}

// readPEM returns the PEM text that a value is, or that its file or its secret in AWS Secrets Manager has.
func readPEM(ctx context.Context, value string) ([]byte, error) {
	switch {
	case isPEM(value):
		return restoreLines(value), nil
	case isARN(value):
		secret, err := readSecretString(ctx, value)
		return restoreLines(secret), err
	}
	content, err := os.ReadFile(value)
	if err != nil { // without the path, which may be a key that has lost its first line
		return nil, fmt.Errorf("%w: expected a file that this process can read, or PEM text", errors.Unwrap(err))
	}
	if utf8, err := io.ReadAll(decoded.NewReader(bytes.NewReader(content))); err == nil {
		content = utf8
	}
	return restoreLines(string(content)), nil
}

// restoreLines puts the boundaries of PEM blocks on lines of their own. Variables, forms and JSON turn line breaks
// into spaces or \n, and YAML indents them.
func restoreLines(pem string) []byte {
	pem = strings.NewReplacer(`\n`, "\n", `\r`, "\n", "\r", "\n").Replace(pem)
	return regexp.MustCompile(`\s*(-----(BEGIN|END) [A-Z0-9 ]+-----)\s*`).ReplaceAll([]byte(pem), []byte("\n$1\n"))
}

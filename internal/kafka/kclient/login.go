package kclient

import (
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
)

// LoginRemedy returns what to do if a client's first request has reached a broker, but failed with err. It returns ""
// if no broker was reached.
func LoginRemedy(err error) string {
	if remedy := certificateRemedy(err); remedy != "" {
		return remedy
	}
	var (
		code      *kerr.Error
		untrusted *tls.CertificateVerificationError
	)
	if errors.As(err, &code) || errors.Is(err, io.EOF) || errors.As(err, &untrusted) || alert(err) != "" {
		return "set COUNTER_KAFKA_TLS, COUNTER_KAFKA_TLS_CA, COUNTER_KAFKA_TLS_CERT, COUNTER_KAFKA_TLS_KEY, COUNTER_KAFKA_SASL, COUNTER_KAFKA_USER and COUNTER_KAFKA_PASSWORD as the brokers require"
	}
	return ""
}

// ExplainLogin adds the remedy to the error of any request, if a broker has missed or refused the client's certificate.
func ExplainLogin(err error) error {
	if remedy := certificateRemedy(err); remedy != "" {
		return fmt.Errorf("%w: %s", err, remedy)
	}
	return err
}

// certificateRemedy has one text for a missing and a refused certificate, since brokers send the same alerts for both.
func certificateRemedy(err error) string {
	const remedy = "set COUNTER_KAFKA_TLS_CERT and COUNTER_KAFKA_TLS_KEY to a valid client certificate from an authority that the brokers trust"
	switch text := alert(err); {
	case strings.Contains(text, "certificate"):
		return remedy
	case strings.Contains(text, "handshake failure"): // TLS 1.2 has no alert for a missing certificate
		return "if the brokers demand a certificate, " + remedy
	}
	return ""
}

// alert returns the text of the TLS alert that a broker has sent, or "". crypto/tls exports no type for it.
func alert(err error) string {
	if op, ok := errors.AsType[*net.OpError](err); ok && op.Op == "remote error" {
		return op.Err.Error()
	}
	return ""
}

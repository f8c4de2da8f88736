package sink

import (
	"bytes"
	"context"
	"crypto/rsa"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"net"
	"os"
	"slices"

	"github.com/jackc/pgx/v5/pgconn"
)

// dial connects with pgx, and adds the checks of TLS in which libpq is stricter. Unlike Connect, Connect2 tries hosts
// and reads files by libpq's rules.
func (s *libpqSettings) dial(ctx context.Context) (*pgconn.PgConn, error) {
	var unfinished string // the address whose handshake has begun, and not succeeded
	return pgconn.Connect2(ctx, s.driverURL(), pgconn.ConnectOptions2{
		TLSProvider: func(_ context.Context, to pgconn.ConnectionInfo) (pgconn.TLSMaterial, error) {
			unfinished = to.Address
			return pgconn.TLSMaterial{VerifyConnection: s.checkChain}, nil
		},
		AfterNetConnect: func(_ context.Context, to pgconn.ConnectionInfo, conn net.Conn) (net.Conn, error) {
			// With sslmode=prefer, pgx would go on in the clear, where libpq's handshake may have succeeded.
			if to.TLS == nil && to.Address == unfinished {
				return nil, errors.New("the server offers TLS, so only sslmode=disable goes without it")
			}
			unfinished = ""
			return conn, nil
		},
	})
}

// checkChain checks the server's certificate as libpq does: in every mode if there is a file of authorities, and up to
// an authority that has signed itself. pgx checks the name.
func (s *libpqSettings) checkChain(state tls.ConnectionState) error {
	file := s.values["sslrootcert"]
	switch file {
	case "":
		return nil
	case "system":
		file = systemBundle()
	}
	trust, err := readAuthorities(file)
	if err != nil {
		return err
	}
	server := state.PeerCertificates[0]
	for _, c := range state.PeerCertificates[1:] {
		trust.Intermediates.AddCert(c)
	}
	chains, err := server.Verify(trust)
	const forTLS = x509.KeyUsageDigitalSignature | x509.KeyUsageKeyEncipherment | x509.KeyUsageKeyAgreement
	switch {
	case err != nil:
		return err
	case server.KeyUsage != 0 && server.KeyUsage&forTLS == 0:
		return errors.New("the server's certificate does not allow its key to be used for TLS")
	case slices.ContainsFunc(chains[0], hasShortKey):
		return errors.New("the server's certificate relies on an RSA key of less than 2048 bits")
	}
	return nil
}

func readAuthorities(file string) (x509.VerifyOptions, error) {
	trust := x509.VerifyOptions{Roots: x509.NewCertPool(), Intermediates: x509.NewCertPool()}
	text, err := os.ReadFile(file)
	for block, rest := pem.Decode(text); block != nil; block, rest = pem.Decode(rest) {
		c, err := x509.ParseCertificate(block.Bytes)
		switch {
		case err != nil: // leaving it out only narrows the trust
		case bytes.Equal(c.RawSubject, c.RawIssuer):
			trust.Roots.AddCert(c)
		default:
			trust.Intermediates.AddCert(c)
		}
	}
	return trust, err
}

func hasShortKey(c *x509.Certificate) bool {
	key, is := c.PublicKey.(*rsa.PublicKey)
	return is && key.N.BitLen() < 2048
}

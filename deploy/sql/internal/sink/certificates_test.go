package sink

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"math/big"
	"testing"
	"time"
)

type certificate struct {
	*x509.Certificate
	key crypto.Signer
}

// issue returns a certificate for a name. Without an issuer, it signs itself.
func issue(t *testing.T, issuer *certificate, name string, edit func(*certificate)) *certificate {
	key, _ := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	c := &certificate{&x509.Certificate{NotAfter: time.Now().Add(time.Hour), DNSNames: []string{name}}, key}
	c.Subject.CommonName = name
	if edit != nil {
		edit(c)
	}
	if issuer == nil {
		issuer = c
	}
	signed, err := x509.CreateCertificate(rand.Reader, c.Certificate, issuer.Certificate, c.key.Public(), issuer.key)
	if err == nil {
		c.Certificate, err = x509.ParseCertificate(signed)
	}
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func asAuthority(c *certificate) {
	c.IsCA = true
	c.BasicConstraintsValid = true
	c.KeyUsage = x509.KeyUsageCertSign | x509.KeyUsageCRLSign
}

func (c *certificate) text() string { return asPEM("CERTIFICATE", c.Raw) }

func (c *certificate) keyText() string {
	key, _ := x509.MarshalPKCS8PrivateKey(c.key)
	return asPEM("PRIVATE KEY", key)
}

// revoke returns a revocation list with one certificate.
func (c *certificate) revoke(t *testing.T, revoked *certificate) string {
	since := time.Now().Add(-time.Hour)
	list, err := x509.CreateRevocationList(rand.Reader, &x509.RevocationList{
		Number: big.NewInt(1), ThisUpdate: since, NextUpdate: c.NotAfter,
		RevokedCertificateEntries: []x509.RevocationListEntry{{SerialNumber: revoked.SerialNumber, RevocationTime: since}},
	}, c.Certificate, c.key)
	if err != nil {
		t.Fatal(err)
	}
	return asPEM("X509 CRL", list)
}

func asPEM(kind string, content []byte) string {
	return string(pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: content}))
}

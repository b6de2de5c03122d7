package main

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"time"

	"github.com/nats-io/nats.go"
)

func registerTLS() {
	key := must(ecdsa.GenerateKey(elliptic.P256(), rand.Reader))
	template := &x509.Certificate{IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)}, NotAfter: time.Now().AddDate(1, 0, 0)}
	template.Subject.CommonName = "growth"
	certificate := must(x509.CreateCertificate(rand.Reader, template, template, key.Public(), key))
	roots := x509.NewCertPool()
	roots.AddCert(must(x509.ParseCertificate(certificate)))
	secure := nats.Secure(&tls.Config{RootCAs: roots})
	serve := func(t *trial) {
		t.server.start(setup{})
		file := filepath.Join(t.server.running[0].dir, "tls.pem")
		check(os.WriteFile(file, append(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certificate}),
			pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: must(x509.MarshalPKCS8PrivateKey(key))})...), 0o600))
		t.server.reload(fmt.Sprintf("tls { cert_file: %q, key_file: %[1]q, timeout: 30 }", file))
	}
	register(
		operation{"tls-connect", 200, linear, func(t *trial, n int) {
			serve(t)
			t.timed(func() { parallel(n, func(int) { t.connect(secure).Close() }) })
		}},
		operation{"tls-messages", 10000, linear, func(t *trial, n int) {
			serve(t)
			text := document(0)
			t.relay(t.connect(secure), t.subscribe(t.connect(secure), "a"), n, func(int) *nats.Msg { return &nats.Msg{Subject: "a", Data: text} })
		}},
	)
}

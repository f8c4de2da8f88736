package iam_test

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	v4 "github.com/aws/aws-sdk-go-v2/aws/signer/v4"
	"github.com/google/go-cmp/cmp"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/settings"
	"distributed-counter/internal/settings/iam"
	"distributed-counter/internal/testing/kafkatest"
	"distributed-counter/internal/testing/race"
	"distributed-counter/test/counttest"
)

const region = "eu-central-1"

// verifier checks a token as MSK does, with the signer of AWS's own library.
type verifier struct {
	secrets map[string]string // by access key
	session string            // the session token of all roles
}

// admit returns the access key with which a token was signed, or an error if the
// token is not valid.
func (v verifier) admit(token []byte) (key string, err error) {
	var got map[string]string
	if err := json.Unmarshal(token, &got); err != nil {
		return "", err
	}
	key, _, _ = strings.Cut(got["x-amz-credential"], "/")
	secret, known := v.secrets[key]
	signed, err := time.Parse("20060102T150405Z", got["x-amz-date"])
	if err != nil || !known {
		return "", fmt.Errorf("the access key %q is unknown, or the time %q is malformed", key, got["x-amz-date"])
	}
	if age := time.Since(signed); age < -time.Minute || age > 5*time.Minute {
		return "", fmt.Errorf("signed %s ago, want -1m to 5m", age)
	}
	query := url.Values{"Action": {"kafka-cluster:Connect"}, "X-Amz-Expires": {"900"}}
	request, err := http.NewRequest(http.MethodGet, "https://127.0.0.1/?"+query.Encode(), nil)
	if err != nil {
		return "", err
	}
	const nothing = "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855" // the hash of an empty body
	uri, _, err := v4.NewSigner().PresignHTTP(context.Background(),
		aws.Credentials{AccessKeyID: key, SecretAccessKey: secret, SessionToken: v.session},
		request, nothing, "kafka-cluster", region, signed)
	if err != nil {
		return "", err
	}
	presigned, err := url.Parse(uri)
	if err != nil {
		return "", err
	}
	want := map[string]string{"version": "2020_10_22", "host": "127.0.0.1", "user-agent": got["user-agent"]}
	for name, values := range presigned.Query() {
		want[strings.ToLower(name)] = values[0]
	}
	if diff := cmp.Diff(want, got); diff != "" || got["user-agent"] == "" {
		return "", errors.New("token (-want +got):\n" + diff)
	}
	return key, nil
}

// certificate returns a server's configuration with a certificate for 127.0.0.1,
// and the path of the CA certificate that a client must trust.
func certificate(t *testing.T) (server *tls.Config, ca string) {
	t.Helper()
	s := httptest.NewTLSServer(nil) // started only to get its certificate
	defer s.Close()
	ca = filepath.Join(t.TempDir(), "ca.pem")
	block := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: s.Certificate().Raw})
	if err := os.WriteFile(ca, block, 0o644); err != nil {
		t.Fatal(err)
	}
	return &tls.Config{Certificates: s.TLS.Certificates}, ca
}

// iamBroker starts a Kafka with TLS, behind the guard.
func iamBroker(t *testing.T, g *guard) (kafka *kafkatest.Cluster, ca string) {
	t.Helper()
	server, ca := certificate(t)
	return kafkatest.Start(t, kfake.ListenFn(func(network, addr string) (net.Listener, error) {
		l, err := tls.Listen(network, addr, server)
		return guarded{l, g}, err
	})), ca
}

// setRole sets AWS_REGION and the variables in environ, and clears all other variables of AWS.
func setRole(t *testing.T, environ map[string]string) {
	for _, name := range []string{"AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY", "AWS_SESSION_TOKEN", "AWS_WEB_IDENTITY_TOKEN_FILE",
		"AWS_CONTAINER_CREDENTIALS_RELATIVE_URI", "AWS_CONTAINER_CREDENTIALS_FULL_URI", "AWS_CONTAINER_AUTHORIZATION_TOKEN",
		"AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE", "AWS_EC2_METADATA_SERVICE_ENDPOINT", "AWS_EC2_METADATA_DISABLED"} {
		t.Setenv(name, environ[name])
	}
	t.Setenv("AWS_REGION", region)
}

// iamClient returns a client with the options that programs use. The
// only AWS variables that are set are AWS_REGION and those in environ.
func iamClient(t *testing.T, kafka *kafkatest.Cluster, ca string, environ map[string]string) *kgo.Client {
	t.Helper()
	setRole(t, environ)
	s, _, err := settings.Load([]string{"COUNTER_KAFKA_TLS=on", "COUNTER_KAFKA_TLS_CA=" + ca, "COUNTER_KAFKA_SASL=aws-msk-iam"})
	if err != nil {
		t.Fatal(err)
	}
	opts, err := s.KafkaOptions()
	if err != nil {
		t.Fatal(err)
	}
	return kafka.Client(append(opts, kgo.RequestRetries(0))...)
}

// role writes the response of an AWS credentials endpoint: credentials with the given access key and lifetime.
func role(w http.ResponseWriter, key string, lasts time.Duration) {
	fmt.Fprintf(w, `{"Code":"Success","AccessKeyId":%q,"SecretAccessKey":"secret of %s","Token":"a/b+c==","Expiration":%q}`,
		key, key, time.Now().Add(lasts).UTC().Format(time.RFC3339))
}

// container starts an endpoint like that of ECS and EKS Pod Identity. Each request
// gets new credentials, which are valid for the given time.
func container(t *testing.T, lasts time.Duration) (url string) {
	var asked atomic.Int32
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Authorization") != "let me" {
			w.WriteHeader(http.StatusUnauthorized)
			return
		}
		role(w, fmt.Sprintf("CONTAINER%d", asked.Add(1)), lasts)
	}))
	t.Cleanup(s.Close)
	return s.URL + "/role"
}

// instance starts a metadata service like that of EC2.
func instance(t *testing.T) (url string) {
	mux := http.NewServeMux()
	mux.HandleFunc("PUT /latest/api/token", func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("X-Aws-Ec2-Metadata-Token-Ttl-Seconds", "60")
		fmt.Fprint(w, "token")
	})
	mux.HandleFunc("GET /latest/meta-data/iam/security-credentials/{$}", func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprint(w, "counter")
	})
	mux.HandleFunc("GET /latest/meta-data/iam/security-credentials/counter", func(w http.ResponseWriter, _ *http.Request) {
		role(w, "INSTANCE", time.Hour)
	})
	s := httptest.NewServer(mux)
	t.Cleanup(s.Close)
	return s.URL
}

// allRoles returns a verifier that accepts the roles of these tests.
func allRoles() verifier {
	secrets := map[string]string{"LAMBDA": "secret/of+LAMBDA"}
	secrets["INSTANCE"] = "secret of INSTANCE"
	for i := range 10 {
		key := fmt.Sprintf("CONTAINER%d", i+1)
		secrets[key] = "secret of " + key
	}
	return verifier{secrets: secrets, session: "a/b+c=="}
}

// The broker accepts tokens signed with the credentials of a Lambda function, of a container or of an EC2 instance.
func TestMechanism(t *testing.T) {
	authorization := filepath.Join(t.TempDir(), "token")
	if err := os.WriteFile(authorization, []byte("let me"), 0o600); err != nil {
		t.Fatal(err)
	}
	lambda := map[string]string{"AWS_ACCESS_KEY_ID": "LAMBDA", "AWS_SECRET_ACCESS_KEY": "secret/of+LAMBDA", "AWS_SESSION_TOKEN": "a/b+c=="}
	for _, tc := range []struct {
		name    string
		environ map[string]string
		want    string // the access key; empty if the broker refuses the client
	}{
		{"a Lambda function", lambda, "LAMBDA"},
		{"a wrong secret", map[string]string{"AWS_ACCESS_KEY_ID": "LAMBDA", "AWS_SECRET_ACCESS_KEY": "x", "AWS_SESSION_TOKEN": "a/b+c=="}, ""},
		{"no session token", map[string]string{"AWS_ACCESS_KEY_ID": "LAMBDA", "AWS_SECRET_ACCESS_KEY": "secret/of+LAMBDA"}, ""},
		{"a container", map[string]string{
			"AWS_CONTAINER_CREDENTIALS_FULL_URI": container(t, time.Hour), "AWS_CONTAINER_AUTHORIZATION_TOKEN": "let me"}, "CONTAINER1"},
		{"a container with a token in a file", map[string]string{
			"AWS_CONTAINER_CREDENTIALS_FULL_URI": container(t, time.Hour), "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE": authorization}, "CONTAINER1"},
		{"an EC2 instance", map[string]string{"AWS_EC2_METADATA_SERVICE_ENDPOINT": instance(t)}, "INSTANCE"},
		{"no role", map[string]string{"AWS_EC2_METADATA_DISABLED": "true"}, ""},
	} {
		t.Run(tc.name, func(t *testing.T) {
			g := &guard{admit: allRoles().admit}
			kafka, ca := iamBroker(t, g)
			client := iamClient(t, kafka, ca, tc.environ)
			ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
			defer cancel()
			err := client.Ping(ctx)
			if (err == nil) != (tc.want != "") {
				t.Errorf("ping: %v, want an error: %t", err, tc.want == "")
			}
			var want []string
			if tc.want != "" {
				want = []string{tc.want}
			}
			if diff := cmp.Diff(want, g.keys()); diff != "" {
				t.Errorf("access keys by connection (-want +got):\n%s", diff)
			}
		})
	}
}

// Before a SASL session ends, the client renews it on the same connection, with the newest credentials. The client does
// so some time before the end, as a safety margin. A session of one second is shorter than that margin, so the client
// renews such a session before each request.
func TestSessionIsRenewed(t *testing.T) {
	for _, tc := range []struct {
		name      string
		lasts     time.Duration // lifetime of the container's credentials
		session   time.Duration // lifetime of a session
		keys      []string      // access keys of the first tokens
		unchanged bool          // the client sends no tokens beyond those in the field keys
	}{
		{"credentials that expire soon", time.Minute, time.Second, []string{"CONTAINER1", "CONTAINER2", "CONTAINER3", "CONTAINER4"}, false},
		{"long-lived credentials", time.Hour, time.Second, []string{"CONTAINER1", "CONTAINER1", "CONTAINER1", "CONTAINER1"}, false},
		{"a long-lived session", time.Minute, time.Hour, []string{"CONTAINER1"}, true},
	} {
		t.Run(tc.name, func(t *testing.T) {
			g := &guard{admit: allRoles().admit, session: tc.session}
			kafka, ca := iamBroker(t, g)
			client := iamClient(t, kafka, ca, map[string]string{
				"AWS_CONTAINER_CREDENTIALS_FULL_URI": container(t, tc.lasts), "AWS_CONTAINER_AUTHORIZATION_TOKEN": "let me"})
			ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
			defer cancel()
			seed := client.SeedBrokers()[0] // all requests to this broker use one connection
			for range 3 {
				if _, err := seed.Request(ctx, kmsg.NewPtrMetadataRequest()); err != nil {
					t.Fatal(err)
				}
			}
			got := g.keys()
			if len(got) != 1 {
				t.Fatalf("tokens on %d connections, want one: %v", len(got), got)
			}
			keys := strings.Fields(got[0])
			if diff := cmp.Diff(tc.keys, keys[:min(len(keys), len(tc.keys))]); diff != "" || tc.unchanged && len(keys) > len(tc.keys) {
				t.Errorf("access keys %v (-want +got):\n%s", keys, diff)
			}
		})
	}
}

func TestEnvironmentThatDoesNotFit(t *testing.T) {
	for _, tc := range []struct {
		name, variable, value string
		want                  string
	}{
		{"a web identity token", "AWS_WEB_IDENTITY_TOKEN_FILE", "x", "EKS Pod Identity"},
		{"plain HTTP to another machine", "AWS_CONTAINER_CREDENTIALS_FULL_URI", "http://192.0.2.1/role", "192.0.2.1"},
		{"a credentials URL that is not HTTP", "AWS_CONTAINER_CREDENTIALS_FULL_URI", "ftp://127.0.0.1/role", "ftp:"},
		{"plain HTTP to a host name", "AWS_CONTAINER_CREDENTIALS_FULL_URI", "http://broker.example/role", "broker.example"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			t.Setenv("AWS_ACCESS_KEY_ID", "")
			t.Setenv(tc.variable, tc.value)
			if _, err := iam.Mechanism(); err == nil || !strings.Contains(err.Error(), tc.want) {
				t.Errorf("%v, want an error with %q", err, tc.want)
			}
		})
	}
}

// If the settings or the environment are wrong for IAM, the error names a remedy. Once the
// remedy is applied, a processor logs in and counts likes.
func TestRemediesForIAM(t *testing.T) {
	race.SkipShort(t)
	for _, tc := range []struct {
		remedy    string
		wrong     []string // settings; an empty value removes the setting
		tokenFile string   // AWS_WEB_IDENTITY_TOKEN_FILE, which EKS sets for "IAM roles for service accounts"
	}{
		{"set COUNTER_KAFKA_TLS=on, too", []string{"COUNTER_KAFKA_TLS=", "COUNTER_KAFKA_TLS_CA="}, ""},
		{"remove them", []string{"COUNTER_KAFKA_USER=x", "COUNTER_KAFKA_PASSWORD=x"}, ""},
		{"use EKS Pod Identity instead", nil, "token"},
	} {
		t.Run(tc.remedy, func(t *testing.T) {
			kafka, ca := iamBroker(t, &guard{admit: allRoles().admit})
			right := []string{"COUNTER_KAFKA_TLS=on", "COUNTER_KAFKA_TLS_CA=" + ca, "COUNTER_KAFKA_SASL=aws-msk-iam"}
			setRole(t, map[string]string{"AWS_WEB_IDENTITY_TOKEN_FILE": tc.tokenFile})
			s, _, err := settings.Load(slices.Concat(right, tc.wrong))
			if err == nil {
				_, err = s.KafkaOptions()
			}
			if err == nil || !strings.Contains(err.Error(), tc.remedy) {
				t.Errorf("got %v, want an error with %q", err, tc.remedy)
			}
			setRole(t, map[string]string{
				"AWS_CONTAINER_CREDENTIALS_FULL_URI": container(t, time.Hour), "AWS_CONTAINER_AUTHORIZATION_TOKEN": "let me"})
			if s, _, err = settings.Load(right); err != nil {
				t.Fatal(err)
			}
			counttest.Recount(t, s, kafka.ListenAddrs())
		})
	}
}

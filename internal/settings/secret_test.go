package settings_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/settings"
	"distributed-counter/internal/testing/kafkatest"
)

const secretID = "arn:aws:secretsmanager:eu-central-1:123456789012:secret:AmazonMSK_likes-Ab1Cd2"

// extension starts a server that imitates the AWS Parameters and Secrets extension. The server
// answers the first two requests with "not ready", and later requests with the text of the secret.
func extension(t *testing.T, secret *atomic.Value) {
	t.Helper()
	var requests atomic.Int32
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case requests.Add(1) <= 2:
			http.Error(w, "not ready to serve traffic, please wait", http.StatusBadRequest)
		case r.URL.Path != "/secretsmanager/get" || r.URL.Query().Get("secretId") != secretID ||
			r.Header.Get("X-Aws-Parameters-Secrets-Token") != "the-token":
			http.Error(w, "an unexpected error occurred while executing request", http.StatusBadRequest)
		default:
			fmt.Fprintf(w, `{"ARN":%q,"SecretString":%q}`, secretID, secret.Load())
		}
	}))
	t.Cleanup(s.Close)
	u, err := url.Parse(s.URL)
	if err != nil {
		t.Fatal(err)
	}
	t.Setenv("PARAMETERS_SECRETS_EXTENSION_HTTP_PORT", u.Port())
	t.Setenv("AWS_SESSION_TOKEN", "the-token")
}

// The password is read from the secret for each new connection: a client that was
// refused with the old password is accepted once the secret has the new one.
func TestKafkaSecret(t *testing.T) {
	for method, mechanism := range map[string]string{"PLAIN": "plain", "SCRAM-SHA-256": "scram-sha-256", "SCRAM-SHA-512": "scram-sha-512"} {
		t.Run(mechanism, func(t *testing.T) {
			var secret atomic.Value
			secret.Store(`{"username":"counter","password":"old"}`)
			extension(t, &secret)
			kafka := kafkatest.Start(t, kfake.EnableSASL(), kfake.Superuser(method, user, password))
			s, _, err := settings.Load([]string{"COUNTER_KAFKA_SASL=" + mechanism, "COUNTER_KAFKA_SECRET=" + secretID})
			if err != nil {
				t.Fatal(err)
			}
			opts, err := s.KafkaOptions()
			if err != nil {
				t.Fatal(err)
			}
			client := kafka.Client(append(opts, kgo.RequestRetries(0))...)
			if err := client.Ping(t.Context()); err == nil {
				t.Error("the broker accepted the old password")
			}
			secret.Store(fmt.Sprintf(`{"username":%q,"password":%q}`, user, password))
			if err := client.Ping(t.Context()); err != nil {
				t.Errorf("ping with the new password: %v, want nil", err)
			}
		})
	}
}

// An error about a secret contains the secret's name, but never its content.
func TestKafkaSecretErrors(t *testing.T) {
	for _, tc := range []struct{ id, secret, want string }{
		{secretID, `{"password":"hush"}`, `expected {"username"`},
		{secretID, `hush`, `expected {"username"`},
		{"another", ``, "may the Lambda function's role read the secret?"},
	} {
		var secret atomic.Value
		secret.Store(tc.secret)
		extension(t, &secret)
		s, _, err := settings.Load([]string{"COUNTER_KAFKA_SASL=plain", "COUNTER_KAFKA_SECRET=" + tc.id})
		if err != nil {
			t.Fatal(err)
		}
		opts, err := s.KafkaOptions()
		if err != nil {
			t.Fatal(err)
		}
		kafka := kafkatest.Start(t, kfake.EnableSASL())
		client := kafka.Client(append(opts, kgo.RequestRetries(0))...)
		err = client.Ping(t.Context())
		if err == nil || !strings.Contains(err.Error(), tc.id) || !strings.Contains(err.Error(), tc.want) || strings.Contains(err.Error(), "hush") {
			t.Errorf("%s: %v, want an error with the secret's name and %q, but not its content", tc.secret, err, tc.want)
		}
	}
}

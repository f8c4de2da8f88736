package settings

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"os"
	"time"

	"distributed-counter/internal/wait"
)

const (
	secretPatience = 2 * time.Second // how long readSecretString retries after errNotStarted
	secretPause    = 20 * time.Millisecond
	maxSecret      = 256 << 10 // limit of a response, in bytes; AWS allows 64 KiB for the secret itself
)

// errNotStarted means that the AWS Parameters and Secrets extension is not ready yet. This
// can happen because the extension starts at the same time as the Lambda function.
var errNotStarted = errors.New("the AWS Parameters and Secrets extension is not ready")

// localClient sends requests to localhost, even if that name does not resolve.
var localClient = &http.Client{Transport: &http.Transport{
	DialContext: func(ctx context.Context, network, addr string) (net.Conn, error) {
		return onLoopback(addr, func(addr string) (net.Conn, error) {
			return new(net.Dialer).DialContext(ctx, network, addr)
		})
	},
}}

// credentials holds the user name and the password that are read from a secret.
type credentials struct{ Username, Password string }

// readSecret returns the JSON fields "username" and "password" of a secret. The Kafka client calls
// readSecret for each new connection, so that a new password takes effect without a restart.
func readSecret(ctx context.Context, id string) (c credentials, err error) {
	value, err := readSecretString(ctx, id)
	if err != nil {
		return c, err
	}
	if json.Unmarshal([]byte(value), &c) != nil || c.Username == "" || c.Password == "" {
		// Leave out the error of the parser, because it may quote the secret.
		return credentials{}, fmt.Errorf(`read secret %s: expected {"username":"…","password":"…"} as the value of the secret`, hide(id))
	}
	return c, nil
}

// readSecretString returns the value of a secret in AWS Secrets Manager. It asks the AWS Parameters and
// Secrets extension, which runs beside a Lambda and caches the secret.
func readSecretString(ctx context.Context, id string) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, secretPatience)
	defer cancel()
	for {
		value, err := requestSecret(ctx, id)
		if err == nil {
			return value, nil
		}
		err = fmt.Errorf("read secret %s: %w", hide(id), err)
		if !errors.Is(err, errNotStarted) {
			return "", err
		}
		if !wait.Sleep(ctx, secretPause) {
			return "", err
		}
	}
}

func requestSecret(ctx context.Context, id string) (string, error) {
	port := os.Getenv("PARAMETERS_SECRETS_EXTENSION_HTTP_PORT")
	if port == "" {
		port = "2773"
	}
	address := "http://localhost:" + port + "/secretsmanager/get?secretId=" + url.QueryEscape(id)
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, address, nil)
	if err != nil {
		return "", err
	}
	request.Header.Set("X-Aws-Parameters-Secrets-Token", os.Getenv("AWS_SESSION_TOKEN"))
	response, err := localClient.Do(request)
	if err != nil {
		return "", fmt.Errorf("%w: does the Lambda function have the layer with this extension? %w",
			errNotStarted, errors.Unwrap(err)) // without the URL, whose id may be the secret itself
	}
	defer response.Body.Close()
	text, err := io.ReadAll(io.LimitReader(response.Body, maxSecret))
	switch {
	case err != nil:
		return "", err
	case response.StatusCode == http.StatusBadRequest && bytes.Contains(text, []byte("not ready")):
		return "", errNotStarted
	case response.StatusCode != http.StatusOK:
		return "", fmt.Errorf("AWS answered %s: %s: may the Lambda function's role read the secret?",
			response.Status, clip(string(text)))
	}
	var answer struct{ SecretString string }
	_ = json.Unmarshal(text, &answer) // callers refuse an empty value, and the error may quote the secret
	return answer.SecretString, nil
}

// Package iam authenticates a process to the brokers of Amazon MSK with the process's AWS role. Callers need not know
// where the credentials of that role come from and when they expire. Only package settings uses this package.
package iam

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"net/url"
	"os"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/credentials/ec2rolecreds"
	"github.com/aws/aws-sdk-go-v2/credentials/endpointcreds"
	"github.com/twmb/franz-go/pkg/sasl"
	mskiam "github.com/twmb/franz-go/pkg/sasl/aws"
)

const (
	// credentialsWait bounds the request for credentials, so that a connection
	// fails with an error instead of hanging.
	credentialsWait = 5 * time.Second
	// credentialsMargin is a safety margin: credentials are renewed this long before they expire. So a token is not
	// signed with credentials that are about to expire.
	credentialsMargin = 5 * time.Minute
)

// Mechanism returns the SASL mechanism AWS_MSK_IAM for a Lambda function, a container
// or a machine that has an AWS role. Each connection signs a token of its own with the
// current credentials, and signs a new token before its SASL session expires. A
// connection waits at most 5 s for credentials.
//
// Mechanism reads the variables that AWS sets, and returns an error if they name a source of
// credentials that is not supported. franz-go takes the region from the host names of the brokers. If
// the host names contain no region, franz-go takes the region from AWS_REGION or AWS_DEFAULT_REGION.
func Mechanism() (sasl.Mechanism, error) {
	provider, err := awsCredentials()
	if err != nil {
		return nil, err
	}
	cache := aws.NewCredentialsCache(provider,
		func(o *aws.CredentialsCacheOptions) { o.ExpiryWindow = credentialsMargin })
	return mskiam.ManagedStreamingIAM(func(ctx context.Context) (mskiam.Auth, error) {
		ctx, cancel := context.WithTimeout(ctx, credentialsWait)
		defer cancel()
		c, err := cache.Retrieve(ctx)
		if err != nil {
			return mskiam.Auth{}, fmt.Errorf("get AWS credentials: %w", err)
		}
		return mskiam.Auth{AccessKey: c.AccessKeyID, SecretKey: c.SecretAccessKey, SessionToken: c.SessionToken}, nil
	}), nil
}

// awsCredentials returns the source of credentials that the environment names. It checks the
// sources in the same order as the AWS SDKs. It supports only the sources that servers use:
// code for all of the SDK's sources would make the Lambda a fifth larger.
func awsCredentials() (aws.CredentialsProvider, error) {
	key, secret := os.Getenv("AWS_ACCESS_KEY_ID"), os.Getenv("AWS_SECRET_ACCESS_KEY")
	path := os.Getenv("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI")
	endpoint := os.Getenv("AWS_CONTAINER_CREDENTIALS_FULL_URI")
	switch {
	case key != "" && secret != "": // the keys of a Lambda, or of a person
		c := aws.Credentials{AccessKeyID: key, SecretAccessKey: secret, SessionToken: os.Getenv("AWS_SESSION_TOKEN")}
		return aws.CredentialsProviderFunc(func(context.Context) (aws.Credentials, error) { return c, nil }), nil
	case os.Getenv("AWS_WEB_IDENTITY_TOKEN_FILE") != "":
		return nil, errors.New("COUNTER_KAFKA_SASL is aws-msk-iam, and AWS_WEB_IDENTITY_TOKEN_FILE is set: web identity tokens are not supported, use EKS Pod Identity instead")
	case path != "": // ECS
		return containerCredentials("http://169.254.170.2" + path), nil
	case endpoint != "": // EKS Pod Identity, and others
		if !isLocal(endpoint) {
			return nil, fmt.Errorf("AWS_CONTAINER_CREDENTIALS_FULL_URI is %q: expected https, or an address of this machine, of ECS or of EKS", endpoint)
		}
		return containerCredentials(endpoint), nil
	}
	return ec2rolecreds.New(), nil
}

func containerCredentials(endpoint string) aws.CredentialsProvider {
	return endpointcreds.New(endpoint, func(o *endpointcreds.Options) {
		o.AuthorizationToken = os.Getenv("AWS_CONTAINER_AUTHORIZATION_TOKEN")
		if file := os.Getenv("AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE"); file != "" {
			o.AuthorizationTokenProvider = endpointcreds.TokenProviderFunc(func() (string, error) {
				text, err := os.ReadFile(file) // read each time, since AWS replaces the file
				return string(text), err
			})
		}
	})
}

// isLocal reports whether secrets may be sent to an address. Any https address is allowed.
// Plain http is allowed only to this machine and to the fixed addresses of ECS and EKS.
func isLocal(endpoint string) bool {
	u, err := url.Parse(endpoint)
	if err != nil || u.Scheme == "https" {
		return err == nil
	}
	if u.Hostname() == "localhost" {
		return u.Scheme == "http"
	}
	addr, err := netip.ParseAddr(u.Hostname())
	if err != nil || u.Scheme != "http" {
		return false
	}
	switch addr.String() {
	case "169.254.170.2", "169.254.170.23", "fd00:ec2::23": // ECS, EKS
		return true
	}
	return addr.IsLoopback()
}

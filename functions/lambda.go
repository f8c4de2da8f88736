// This file connects AWS Lambda to the API. Lambda delivers each HTTP request as a JSON event, in one of three formats.
// The code here turns the event into an http.Request, and the response back into JSON, so that the Lambda and the plain
// server share one handler. That handler stores the like: see api/like.go.

package main

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/aws/aws-lambda-go/events"
	"github.com/awslabs/aws-lambda-go-api-proxy/httpadapter"
)

// gatewayEvents answers events with an http.Handler. An event may come from a REST API
// (payload version 1), from an HTTP API or a function URL (version 2), or from an Application
// Load Balancer. The folder events/ has an example of each. gatewayEvents implements
// lambda.Handler.
type gatewayEvents struct {
	v1       *httpadapter.HandlerAdapter
	v2       *httpadapter.HandlerAdapterV2
	emulated bool // whether the command "sam local" runs the function

	// startedByPing is called if the instance's first event is a ping, so that no client has waited for its start.
	startedByPing func()
	invoked       atomic.Bool
}

// pingSources lists the sources of events that only keep an instance warm: a scheduled rule of EventBridge, its
// Scheduler, and a plugin of the Serverless Framework.
var pingSources = []string{"aws.events", "aws.scheduler", "serverless-plugin-warmup"}

func newGatewayEvents(h http.Handler) *gatewayEvents {
	plain := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		restore(r)
		// The adapter takes the event's domain name, which serverless-offline makes up.
		r.Host = cmp.Or(r.Header.Get("Host"), r.Host)
		// Do not compress. A Lambda returns compressed bytes as base64, and a REST API that is not
		// configured for binary types sends them to the client still encoded. An API
		// Gateway can compress answers itself.
		r.Header.Del("Accept-Encoding")
		h.ServeHTTP(w, r)
	})
	return &gatewayEvents{v1: httpadapter.New(plain), v2: httpadapter.NewV2(plain),
		emulated: os.Getenv("AWS_SAM_LOCAL") == "true", startedByPing: func() {}}
}

// Invoke answers one event. Every HTTP request gets an answer. Invoke returns an error only if the event is
// neither an HTTP request nor a ping.
func (g *gatewayEvents) Invoke(ctx context.Context, payload []byte) ([]byte, error) {
	first := !g.invoked.Swap(true)
	var kind struct {
		Source         string `json:"source"`
		Version        string `json:"version"`
		HTTPMethod     string `json:"httpMethod"`
		RequestContext struct {
			HTTP struct {
				Method string `json:"method"`
			} `json:"http"`
			ELB *struct{} `json:"elb"`
		} `json:"requestContext"`
	}
	if err := json.Unmarshal(payload, &kind); err != nil {
		return nil, fmt.Errorf("read event: %w", err)
	}
	switch {
	case kind.Version == "2.0" && kind.RequestContext.HTTP.Method != "":
		return invoke(ctx, payload, func(
			ctx context.Context, e events.APIGatewayV2HTTPRequest,
		) (events.APIGatewayV2HTTPResponse, error) {
			if e.RawPath == "" {
				e.RawPath = e.RequestContext.HTTP.Path
			}
			_, route, _ := strings.Cut(e.RouteKey, " ") // "POST /videos/{id}/likes", or "$default"
			e.RawPath = place{
				path: e.RawPath, route: route, params: e.PathParameters, stage: e.RequestContext.Stage,
				// in the event of a function URL, the path is encoded
				decoded: !strings.Contains(e.RequestContext.DomainName, ".lambda-url."),
			}.sent()
			ctx = verbatim{query: e.RawQueryString, headers: e.Headers}.into(ctx)
			e.RawQueryString, e.QueryStringParameters, e.Headers = "", nil, nil
			return g.v2.ProxyWithContext(ctx, e)
		})
	case kind.HTTPMethod != "" && kind.RequestContext.ELB != nil:
		return invoke(ctx, payload, g.answerBalancer)
	case kind.HTTPMethod != "":
		return invoke(ctx, payload, func(
			ctx context.Context, e events.APIGatewayProxyRequest,
		) (events.APIGatewayProxyResponse, error) {
			// "sam local start-api" decodes paths. "sam local invoke" does not: it passes on a recorded event
			// unchanged. A recorded event can be recognized because it has the domain name of a real API Gateway.
			simulated := g.emulated && !strings.Contains(e.RequestContext.DomainName, ".execute-api.")
			e.Path = place{
				path: e.Path, route: e.Resource, params: e.PathParameters, stage: e.RequestContext.Stage,
				decoded: kind.Version == "1.0" || simulated, // 1.0: an HTTP API with payload version 1
			}.sent()
			return g.v1.ProxyWithContext(ctx, e)
		})
	case slices.Contains(pingSources, kind.Source):
		if first {
			g.startedByPing()
		}
		return []byte("{}"), nil
	}
	return nil, fmt.Errorf("the Lambda event (version %q) has no HTTP method: "+
		"expected an event from API Gateway, a function URL or an Application Load Balancer, "+
		`or the ping {"source":"aws.events"}`, kind.Version)
}

// answerBalancer answers a request that came through an Application Load Balancer. Its event
// resembles that of a REST API, but has no route. If the event has a list of values per
// header, the answer must have lists too; otherwise the answer must have one value per header.
func (g *gatewayEvents) answerBalancer(
	ctx context.Context, e events.ALBTargetGroupRequest,
) (events.ALBTargetGroupResponse, error) {
	request := events.APIGatewayProxyRequest{
		HTTPMethod: e.HTTPMethod, Path: place{path: e.Path}.sent(), Headers: e.Headers,
		MultiValueHeaders: e.MultiValueHeaders, Body: e.Body, IsBase64Encoded: e.IsBase64Encoded,
	}
	request.RequestContext.DomainName = e.Headers["host"]
	if host := e.MultiValueHeaders["host"]; len(host) > 0 {
		request.RequestContext.DomainName = host[0]
	}
	// The event names the client only in this header, to which the load balancer appends the address.
	forwarded := strings.Join(append(e.MultiValueHeaders["x-forwarded-for"], e.Headers["x-forwarded-for"]), " ")
	if hops := strings.Fields(strings.ReplaceAll(forwarded, ",", " ")); len(hops) > 0 {
		request.RequestContext.Identity.SourceIP = hops[len(hops)-1]
	}
	a, err := g.v1.ProxyWithContext(verbatim{query: balancerQuery(e)}.into(ctx), request)
	answer := events.ALBTargetGroupResponse{
		StatusCode: a.StatusCode, StatusDescription: fmt.Sprintf("%d %s", a.StatusCode, http.StatusText(a.StatusCode)),
		Body: a.Body, IsBase64Encoded: a.IsBase64Encoded,
	}
	if e.MultiValueHeaders != nil {
		answer.MultiValueHeaders = a.MultiValueHeaders
		return answer, err
	}
	answer.Headers = make(map[string]string, len(a.MultiValueHeaders))
	for name, values := range a.MultiValueHeaders {
		answer.Headers[name] = strings.Join(values, ", ")
	}
	return answer, err
}

func invoke[E, A any](ctx context.Context, payload []byte, answer func(context.Context, E) (A, error)) ([]byte, error) {
	var event E
	if err := json.Unmarshal(payload, &event); err != nil {
		return nil, fmt.Errorf("read event: %w", err)
	}
	a, err := answer(ctx, event)
	if err != nil {
		return nil, fmt.Errorf("answer event: %w", err)
	}
	text, err := json.Marshal(a)
	if err != nil {
		return nil, fmt.Errorf("write answer: %w", err)
	}
	return text, nil
}

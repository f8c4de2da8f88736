// Command decode decodes resources strictly into the Go types of Kubernetes, as its API
// server does. That finds mistakes that a schema misses, such as the quantity 512Mx. The
// command reads a sequence of JSON objects from standard input, and exits with status 1 if
// any of them is invalid.
//
// It is a module of its own, so that the programs do not depend on Kubernetes.
package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"

	apps "k8s.io/api/apps/v1"
	autoscaling "k8s.io/api/autoscaling/v2"
	batch "k8s.io/api/batch/v1"
	core "k8s.io/api/core/v1"
	networking "k8s.io/api/networking/v1"
	policy "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/runtime"
	serializer "k8s.io/apimachinery/pkg/runtime/serializer/json"
)

func main() {
	if err := decode(os.Stdin); err != nil {
		fmt.Fprintln(os.Stderr, "decode:", err)
		os.Exit(1)
	}
}

func decode(r io.Reader) error {
	types := runtime.NewScheme()
	groups := runtime.NewSchemeBuilder(apps.AddToScheme, autoscaling.AddToScheme, batch.AddToScheme,
		core.AddToScheme, networking.AddToScheme, policy.AddToScheme)
	if err := groups.AddToScheme(types); err != nil {
		return err
	}
	options := serializer.SerializerOptions{Strict: true}
	strict := serializer.NewSerializerWithOptions(serializer.DefaultMetaFactory, types, types, options)
	for input := json.NewDecoder(r); ; {
		var resource json.RawMessage
		if err := input.Decode(&resource); errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
		if _, _, err := strict.Decode(resource, nil, nil); err != nil {
			return fmt.Errorf("%w, in %s", err, resource)
		}
	}
}

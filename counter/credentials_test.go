package main

import (
	"encoding/json"
	"errors"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"distributed-counter/internal/http/auth"
	"distributed-counter/internal/settings"
)

func TestKeyAndTokenAreAccepted(t *testing.T) {
	_, out, _ := execute(t, []string{"COUNTER_PANE=x"}, "key", "shop", "-o", "json")
	var made struct{ Key, Entry string }
	if err := json.Unmarshal([]byte(out), &made); err != nil {
		t.Fatal(err)
	}
	env := []string{"COUNTER_API_KEYS=" + made.Entry, "COUNTER_TOKEN_ISSUER=site", "COUNTER_TOKEN_AUDIENCE=likes",
		"COUNTER_TOKEN_SECRET=" + strings.Repeat("hush", 8)}
	_, token, _ := execute(t, env, "token", "ann")
	s, _, _ := settings.Load(env)
	v, err := auth.New(s.Auth(nil))
	if err != nil {
		t.Fatal(err)
	}
	for credential, want := range map[string]auth.Caller{made.Key: {Server: "shop"}, token: {Viewer: "ann"}} {
		r := httptest.NewRequest("GET", "/", nil)
		r.Header.Set("Authorization", "Bearer "+credential)
		if got, err := v.Identify(r); got != want {
			t.Errorf("got %+v, %v; want %+v", got, err, want)
		}
	}
	for _, env := range [][]string{env, {"COUNTER_API_KEYS=hush", "COUNTER_TOKEN_SECRET=hush", "COUNTER_TOKEN_KEYS=hush"}} {
		if _, out, errOut := execute(t, env, "settings"); strings.Contains(out+errOut, "hush") {
			t.Errorf("a secret is shown: %s%s", out, errOut)
		}
	}
}

func TestTicketIsAccepted(t *testing.T) {
	env := []string{"COUNTER_TICKET_SECRET=" + strings.Repeat("hush", 8)}
	s, _, _ := settings.Load(env)
	v, err := auth.New(s.Auth(nil))
	if err != nil {
		t.Fatal(err)
	}
	gate, _ := v.Gate(t.Context(), auth.Caller{}, auth.Read)
	for lifetime, expires := range map[string]bool{"1h": true, "0": false} {
		_, ticket, _ := execute(t, env, "ticket", "--for", lifetime, "café/1")
		if got, err := gate.Admit("café/1", ticket); err != nil || (got.Expiry() != 0) != expires {
			t.Errorf("--for %s: %q gives %+v, %v", lifetime, ticket, got, err)
		}
	}
	for allows, want := range map[string]auth.Kind{"both": "", "see": "s", "like": "l", "hearts": "h"} {
		_, ticket, _ := execute(t, env, "ticket", "--allow", allows, "cat")
		if !gate.Signed("cat", ticket) || auth.KindOf(ticket) != want {
			t.Errorf("--allow %s: got %q, want a ticket with the letter %q", allows, ticket, want)
		}
	}
	if status, out, errOut := execute(t, env, "ticket", "--allow", "all", "cat"); status == 0 || out != "" || !strings.Contains(errOut, "hearts") {
		t.Errorf("an unknown kind: status %d, %s%s", status, out, errOut)
	}
	if status, _, errOut := execute(t, nil, "ticket", "cat"); status == 0 || !strings.Contains(errOut, "COUNTER_TICKET_SECRET") {
		t.Errorf("without a secret: status %d, %s", status, errOut)
	}
	if _, out, errOut := execute(t, env, "settings"); strings.Contains(out+errOut, "hush") {
		t.Errorf("the secret is shown: %s%s", out, errOut)
	}
}

func TestReadOnlyKeyOnlyReadsListings(t *testing.T) {
	_, out, _ := execute(t, nil, "key", "--read-only", "-o", "json")
	var made struct{ Key, Entry string }
	if err := json.Unmarshal([]byte(out), &made); err != nil {
		t.Fatal(err)
	}
	v, err := auth.New(auth.Config{ServerKeys: []string{made.Entry}})
	if err != nil {
		t.Fatal(err)
	}
	// The second credential is the text that the entry's hash is made of. A Lambda's event could carry it.
	for _, credential := range []string{made.Key, "\n" + made.Key} {
		r := httptest.NewRequest("GET", "/", nil)
		r.Header.Set("Authorization", "Bearer "+credential)
		if got, err := v.Recognize(r); got != (auth.Caller{Reader: "reader"}) || v.PermitListing(auth.Private, r) != nil {
			t.Errorf("got %+v, %v, and %v for a listing; want a reader who may list", got, err, v.PermitListing(auth.Private, r))
		}
		var refusal auth.Refusal
		if got, err := v.Identify(r); !errors.As(err, &refusal) || refusal.Status != http.StatusForbidden {
			t.Errorf("got %+v, %v; want 403", got, err)
		}
	}
}

package auth_test

import (
	"encoding/json"
	"net/http/httptest"
	"os"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"distributed-counter/internal/http/auth"
)

// The tokens and secrets that browsers have stored still name their guests.
func TestRecordedGuests(t *testing.T) {
	for file, want := range map[string]string{
		"3b7bb7e1.json":    "guest:c5eb77efca2f816bd26a5422d4e39f25",
		"82bfbe39.json":    "guest:8a223cee8c33a355f330a07b2543d263",
		"7e253210.json":    "guest:2c99e3546653c8de5c57e2d4dcdcc7dc",
		"62d1c265.json":    "guest:99ebb604216398bcd7ddc5c4e430c6f0",
		"with-secret.json": "guest:e0359f4a25a0a19e0a3d48f3c31f8e5b",
	} {
		var storage struct {
			At      int64
			Entries map[string]string
		}
		if err := json.Unmarshal(must(os.ReadFile("../../../web/test/storage/"+file)), &storage); err != nil {
			t.Fatal(err)
		}
		var pass struct{ Token string }
		for key, value := range storage.Entries {
			if strings.HasSuffix(key, " guest pass") {
				json.Unmarshal([]byte(value), &pass)
			}
			if got, _ := auth.GuestOf(strings.Trim(value, `"`)); strings.HasSuffix(key, " guest secret") && got != want {
				t.Errorf("%s: the secret is %q, want %s", file, got, want)
			}
		}
		synctest.Test(t, func(t *testing.T) {
			time.Sleep(time.Until(time.UnixMilli(storage.At)))
			v := must(auth.New(auth.Config{Secret: "a secret that is long enough for HS256", Guests: true}))
			r := httptest.NewRequest("GET", "/", nil)
			r.Header.Set("Authorization", "Bearer "+pass.Token)
			if got, err := v.Identify(r); got.Viewer != want {
				t.Errorf("%s: the token is %q with error %v, want %s", file, got.Viewer, err, want)
			}
		})
	}
}

package auth_test

import (
	"encoding/base64"
	"encoding/json"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"distributed-counter/internal/http/auth"
)

// The tokens and secrets that browsers have stored still name their guests.
func TestRecordedGuests(t *testing.T) {
	files := must(filepath.Glob("../../../web/test/storage/????????.json"))
	if len(files) == 0 {
		t.Fatal("no release has recorded its storage")
	}
	for _, file := range append(files, "../../../web/test/storage/with-secret.json") {
		var storage struct {
			At      int64
			Entries map[string]string
		}
		if err := json.Unmarshal(must(os.ReadFile(file)), &storage); err != nil {
			t.Fatal(err)
		}
		var pass struct{ Token string }
		for key, value := range storage.Entries {
			if strings.HasSuffix(key, " guest pass") {
				json.Unmarshal([]byte(value), &pass)
			}
		}
		want := guestIn(t, pass.Token)
		for key, value := range storage.Entries {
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

// guestIn returns the guest that a release has written into a token.
func guestIn(t *testing.T, token string) string {
	var claims struct{ Sub string }
	err := json.Unmarshal(must(base64.RawURLEncoding.DecodeString(strings.Split(token, ".")[1])), &claims)
	if err != nil || !strings.HasPrefix(claims.Sub, "guest:") {
		t.Fatalf("the token %s names %q, %v, want a guest", token, claims.Sub, err)
	}
	return claims.Sub
}

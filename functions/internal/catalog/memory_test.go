package catalog

import (
	"fmt"
	"log/slog"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"distributed-counter/likes"
)

func TestLongListNamesALimitThatIsEnough(t *testing.T) {
	videos := make([]Video, 10_000) // about 10 MiB
	for i := range videos {
		videos[i] = Video{ID: likes.VideoID(fmt.Sprint(i)), Title: strings.Repeat("x", maxTitle)}
	}
	c, err := New(videos)
	if err != nil {
		t.Fatal(err)
	}
	logged := func(limitMiB int) string {
		var log strings.Builder
		c.warnOfMemory(slog.New(slog.NewTextHandler(&log, nil)), int64(limitMiB)<<20)
		return log.String()
	}
	advice := regexp.MustCompile(`GOMEMLIMIT=(\d+)MiB`).FindStringSubmatch(logged(12))
	if advice == nil {
		t.Fatalf("got %q, want a remedy", logged(12))
	}
	advised, _ := strconv.Atoi(advice[1])
	if advised < 20 {
		t.Errorf("the advice is %d MiB, want twice the list", advised)
	}
	for _, enough := range []int{16, advised} {
		if got := logged(enough); got != "" {
			t.Errorf("with %d MiB: got %q, want no warning", enough, got)
		}
	}
}

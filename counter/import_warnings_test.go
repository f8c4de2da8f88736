package main

import (
	"strings"
	"testing"
	"time"

	"distributed-counter/internal/format/pairs"
)

// warned declines an import at its question, and checks that it had exactly one warning for each text.
func (s *site) warned(args string, texts ...string) {
	s.Helper()
	s.input = strings.NewReader("no\n")
	status, printed := s.execute("import " + args)
	plan, _, asked := strings.Cut(printed, "Go on?")
	_, warnings, _ := strings.Cut(plan, "Warning")
	right := asked && status == exitUnknown && strings.Count(plan, "Warning") == len(texts)
	for _, text := range texts {
		right = right && strings.Contains(warnings, text)
	}
	if !right {
		s.Errorf("import %s: status %d, want a question after the warnings %q: %s", args, status, texts, printed)
	}
}

func TestImportWarnsOfRepeatedLikes(t *testing.T) {
	inPairSite(t, func(s pairSite) {
		ofCat := "--pairs " + writeFile(s.T, "viewer,video\nann,cat\nbob,cat\n")
		s.warned(ofCat) // anonymous likes are no reason
		s.works("import " + ofCat)
		s.warned(ofCat)
		s.warned(writeFile(s.T, "cat,2\n"), "--set")

		first, corrected := writeFile(s.T, "dog,2\neel,5\n"), writeFile(s.T, "dog,2\neel,6\n")
		ofDog := "--pairs " + writeFile(s.T, "viewer,video\nann,dog\nbob,dog\n")
		s.warned("--keep-totals "+ofDog, "Without --keep-totals")
		s.warned(first)
		s.works("import " + first)
		s.warned(writeFile(s.T, "fox,1\n"))
		s.warned(corrected, "--set")
		s.works("import --set " + corrected)
		s.warned(ofDog, "--keep-totals")
		s.warned("--keep-totals " + ofDog)
		s.works("import --keep-totals " + ofDog)
		s.totalsAre("cat,9 dog,2 eel,6")

		s.works("import --yes " + corrected) // a script may mean to add
		s.totalsAre("cat,9 dog,4 eel,12")
	})
}

func TestImportWarnsOfErasedData(t *testing.T) {
	inPairSite(t, func(s pairSite) {
		old := "--pairs " + writeFile(s.T, "viewer,video\nann,dog\nbob,eel\n")
		s.works("import " + old)
		s.works("erase --viewer bob")
		s.warned(old) // the import leaves bob out
		s.works("erase dog")
		s.warned(old, `"dog"`)
		s.warned(writeFile(s.T, "dog,1\n"), "erased")
		s.warned("--set "+writeFile(s.T, "dog,1\n"), "erased")

		s.expire(pairs.DefaultIntents)
		s.warned(old, `"dog"`, "forgotten")
		s.likedBy("cat", 8)
		s.warned(old, `"dog"`, "forgotten")
		s.warned("--pairs " + writeFile(s.T, "viewer,video,time\nbob,eel,"+time.Now().Format(time.RFC3339)+"\n"))
	})
}

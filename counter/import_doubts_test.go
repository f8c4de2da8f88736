package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/testing/race"
)

// stopped checks that an import is refused in spite of --yes, and that the refusal has each text.
func (s *site) stopped(args string, texts ...string) {
	s.Helper()
	status, printed := s.execute("import --yes " + args)
	right := status == exitUnknown && !strings.Contains(printed, "This adds")
	for _, text := range texts {
		right = right && strings.Contains(printed, text)
	}
	if !right {
		s.Errorf("import %s: status %d, want a refusal with %q: %s", args, status, texts, printed)
	}
}

func TestImportStopsAtRepeatedLikes(t *testing.T) {
	race.SkipSlow(t)
	inPairSite(t, func(s pairSite) {
		ofCat := "--pairs " + writeFile(s.T, "viewer,video\nann,cat\nbob,cat\n")
		s.works("import " + ofCat) // anonymous likes are no reason to stop
		s.ends(exitGood, "import "+ofCat)
		s.stopped(writeFile(s.T, "cat,2\n"), "--set", "--add")
		s.stopped(writeFile(s.T, "cat,1\n"), "--set", "--add") // as from a counter that lags

		first, corrected := writeFile(s.T, "dog,2\neel,5\n"), writeFile(s.T, "dog,2\neel,6\n")
		ofDog := "--pairs " + writeFile(s.T, "viewer,video\nann,dog\nbob,dog\n")
		s.stopped("--keep-totals "+ofDog, "leave out --keep-totals", "--accept pairs_beyond_totals")
		s.ends(exitGood, "import "+first)
		s.ends(exitGood, "import --dry-run "+writeFile(s.T, "fox,1\n"))
		s.stopped(corrected, "--set", "--add")
		s.totalsAre("cat,9 dog,2 eel,5")
		s.works("import --set " + corrected)
		s.stopped(ofDog, "--keep-totals", "--add")
		s.works("import --keep-totals " + ofDog)
		s.totalsAre("cat,9 dog,2 eel,6")

		s.works("import --add " + corrected)
		s.totalsAre("cat,9 dog,4 eel,12")
		s.works("import --add --pairs " + writeFile(s.T, "viewer,video\nann,eel\n"))
		s.works("import --keep-totals=false --pairs " + writeFile(s.T, "viewer,video\nbob,eel\n"))
		s.totalsAre("cat,9 dog,4 eel,14")
	})
}

// The manual's way for a site whose column like_count includes its users' likes.
func TestPairsAndThenTheirTotals(t *testing.T) {
	inPairSite(t, func(s pairSite) {
		s.works("import --pairs " + writeFile(s.T, "viewer,video\nann,dog\nbob,dog\n"))
		s.works("import --set " + writeFile(s.T, "video,like_count\ndog,10\neel,3\n"))
		s.totalsAre("cat,7 dog,10 eel,3")
		s.click(pairs.Unlike, "dog", "ann")
		s.totalsAre("cat,7 dog,9 eel,3")
	})
}

// A viewer's unlike has lowered the total since the pairs were first imported.
func TestKeptTotalsMayBeBelowThePairs(t *testing.T) {
	inPairSite(t, func(s pairSite) {
		s.works("import " + writeFile(s.T, "dog,2\n"))
		ofDog := "--keep-totals --pairs " + writeFile(s.T, "viewer,video\nann,dog\nbob,dog\n")
		s.works("import " + ofDog)
		s.click(pairs.Unlike, "dog", "ann")
		s.totalsAre("cat,7 dog,1")
		s.stopped(ofDog, "--accept pairs_beyond_totals")
		s.stopped("--accept other_rows:is_mobile "+ofDog, "--accept pairs_beyond_totals")
		s.ends(exitGood, "import --accept pairs_beyond_totals "+ofDog)
		s.totalsAre("cat,7 dog,1")

		ofEel := "--pairs " + writeFile(s.T, "viewer,video\nann,eel\n")
		s.stopped("--keep-totals "+ofEel, "leave out --keep-totals")
		s.works("import " + ofEel)
		s.totalsAre("cat,7 dog,1 eel,1")
	})
}

func TestImportStopsAtErasedData(t *testing.T) {
	race.SkipSlow(t)
	inPairSite(t, func(s pairSite) {
		ofEel := "--pairs " + writeFile(s.T, "viewer,video\nbob,eel\n")
		ofDog := "--pairs " + writeFile(s.T, "viewer,video\nann,dog\n")
		s.works("import " + ofEel)
		s.works("import " + ofDog)
		s.works("erase --viewer bob")
		s.ends(exitGood, "import "+ofEel) // it leaves bob out
		s.works("erase dog")
		for _, args := range []string{ofDog, writeFile(s.T, "dog,1\n"), "--set " + writeFile(s.T, "dog,1\n")} {
			s.stopped(args, `"dog"`, "erased", "--bring-back")
		}

		s.expire(pairs.DefaultIntents)
		s.stopped(ofEel, "forgotten", "--bring-back")
		s.likedBy("cat", 8)
		s.stopped(ofEel, "forgotten", "--bring-back")
		s.ends(exitGood, "import --dry-run --pairs "+writeFile(s.T, "viewer,video,time\nbob,eel,"+time.Now().Format(time.RFC3339)+"\n"))
		s.says(exitGood, "import --dry-run --pairs "+writeFile(s.T, "viewer,video\nbob,fox\n"), "forgotten")
		s.totalsAre("cat,15")

		if later := "counter import --yes --add --bring-back --pairs likes.csv"; !strings.Contains(fromManual(s.T, "reference/import.md"), later) {
			s.Errorf("the cut-over lacks %q", later)
		}
		s.works("import --yes --add --bring-back " + ofEel)
		s.works("import --bring-back " + ofDog)
		s.totalsAre("cat,15 dog,1 eel,1")
	})
}

func TestDoubtfulPairsAreNeitherAddedNorTakenBack(t *testing.T) {
	inPairSite(t, func(s pairSite) {
		file := writeFile(s.T, "viewer,video,deleted_at\nann,dog,\nbob,dog,2000-01-01\n")
		s.stopped("--pairs "+file, "deleted_at", "--accept other_rows:deleted_at")
		s.totalsAre("cat,7")
		s.works("import --accept other_rows:deleted_at --pairs " + file)
		unlike := "unlike --yes --save " + filepath.Join(s.TempDir(), "saved.csv") + " --file " + file
		s.says(exitUnknown, unlike, "--accept other_rows:deleted_at")
		s.totalsAre("cat,7 dog,2")
		s.works(unlike + " --accept other_rows:deleted_at")
		s.totalsAre("cat,7")
	})
}

func TestImportStopsBehindQueuedTotals(t *testing.T) {
	inPairSite(t, func(s pairSite) {
		s.stop()
		first, next := writeFile(s.T, "dog,1000\neel,500\n"), writeFile(s.T, "dog,1000\neel,501\n")
		s.ends(exitGood, "import --yes "+first)
		s.ends(exitGood, "import --yes "+first)
		s.stopped(next, "Start the processors first", "--add")
		other := writeFile(s.T, "fox,3\n")
		s.stopped(other, "--add")
		s.ends(exitGood, "import --yes --add "+other)
		s.start()
		s.works("import --set " + next)
		s.totalsAre("cat,7 dog,1000 eel,501 fox,3")
	})
}

// Without a number or a time in its rows, only the repetition shows that Video and User are values.
func TestImportStopsAtRowsOfNamesWithoutAHeader(t *testing.T) {
	inPairSite(t, func(s pairSite) {
		const rows = "aa-1,Video,bb-7,User,cc-11\naa-2,Video,bb-7,User,cc-12\naa-3,Video,bb-8,User,cc-11\n"
		s.stopped("--pairs "+writeFile(s.T, rows), "add a header")
		s.stopped("--pairs "+writeFile(s.T, strings.ReplaceAll(rows, "\n", ",created\n")), "add a header")
		s.works("import --pairs --video-column what --viewer-column who " + writeFile(s.T, "row,a,what,b,who\n"+rows))
		s.totalsAre("bb-7,2 bb-8,1 cat,7")
	})
}

// exportTo does what "counter export >FILE" does, which leaves no manifest.
func (s *site) exportTo(args ...string) (file string) {
	s.Helper()
	status, out, errOut := s.executeApart(append([]string{"export", "--wait"}, args...)...)
	if status != exitGood {
		s.Fatal(errOut)
	}
	return writeFile(s.T, out)
}

func TestViewersLikesAreNotImportedAsAnonymousOnes(t *testing.T) {
	inPairSite(t, func(s pairSite) {
		file := writeFile(s.T, "id,user_id,video_id,created_at\n1,ann,dog,1999-03-01\n2,bob,dog,1999-03-02\n")
		s.stopped(file, "--pairs")
		s.stopped("--total-column none "+file, "--pairs")
		s.works("import --pairs " + file)
		s.click(pairs.Like, "dog", "ann")
		s.totalsAre("cat,7 dog,2")
	})
}

func TestExportReplacesOneThatAShellHasWritten(t *testing.T) {
	inPairSite(t, func(s pairSite) {
		s.click(pairs.Like, "dog", "ann", "bob")
		totals, liked := s.exportTo(), s.exportTo("--pairs")
		s.click(pairs.Unlike, "dog", "ann")
		s.like(1)
		s.ends(exitGood, "export --wait "+totals)
		s.ends(exitGood, "export --wait --pairs "+liked)
		if text, err := os.ReadFile(totals); string(text) != "video,total\ncat,8\ndog,1\n" {
			s.Errorf("the file has %q, %v", text, err)
		}

		s.like(2)
		s.stopped(totals, "add --set") // the file has a manifest
		s.works("import --set " + totals)
		s.totalsAre("cat,8 dog,1")
	})
}

func TestImportStopsAtTheFleetsOwnTotals(t *testing.T) {
	inPairSite(t, func(s pairSite) {
		s.likeEach("dog", "eel")
		own := s.exportTo()
		s.stopped(own, "--set", "--add")
		s.like(20)
		s.totalsAre("cat,27 dog,1 eel,1")
		s.stopped(own, "nothing to import", "--add", "--set only to take the totals back")
		s.ends(exitGood, "import --dry-run "+writeFile(s.T, "cat,500\ndog,1\nfox,9\n")) // an old site's, after the first clicks
		s.works("import --set " + own)
		s.totalsAre("cat,7 dog,1 eel,1")
		s.works("import --add " + own)
		s.totalsAre("cat,14 dog,2 eel,2")
	})
}

func TestErasedViewerStaysAwayFromTheFleetsOwnPairs(t *testing.T) {
	inPairSite(t, func(s pairSite) {
		s.click(pairs.Like, "dog", "ann", "bob", "cy")
		own := "--pairs " + s.exportTo("--pairs")
		s.works("erase --viewer ann")
		s.expire(pairs.DefaultIntents)
		s.stopped(own, "--bring-back")
		s.totalsAre("cat,7 dog,2")
		s.works("import --bring-back " + own)
		s.totalsAre("cat,7 dog,3")
	})
}

func TestErasedViewerStaysAwayAfterARestore(t *testing.T) {
	race.SkipSlow(t)
	t.Chdir(t.TempDir())
	inPairSite(t, func(s pairSite) {
		table := "--pairs " + writeFile(s.T, "viewer,video,time\nann,dog,1999-03-01\nbob,dog,1999-03-02\n")
		s.works("import " + table)
		s.works("erase --viewer ann")
		s.works("backup b")
		s.loseAllData()
		s.works("restore b")
		s.stopped(table, "--bring-back")
		s.totalsAre("cat,7 dog,1")
		s.works("import --bring-back --pairs " + writeFile(s.T, "viewer,video\nbob,dog\ncy,dog\n"))
		s.totalsAre("cat,7 dog,2")
	})
}

func TestErasedViewerStaysAwayAfterAMoveByExport(t *testing.T) {
	race.SkipSlow(t)
	t.Chdir(t.TempDir())
	inPairSite(t, func(s pairSite) {
		table := "--pairs " + writeFile(s.T, "viewer,video,time\nann,dog,1999-03-01\nbob,dog,1999-03-02\n")
		s.works("import " + table)
		s.works("erase --viewer ann")
		s.works("export --wait --pairs pairs.csv")
		s.works("export --wait totals.csv")
		s.works("backup b")
		s.loseAllData()
		s.works("import --pairs pairs.csv")
		s.ends(exitGood, "import --yes --pairs pairs.csv")
		s.stopped(table, "--bring-back")
		s.totalsAre("dog,1")
		s.works("export --wait --pairs pairs.csv")

		// The pairs are not all of the old fleet's likes.
		s.says(exitUnknown, "export --wait totals.csv", "another fleet")
		s.ends(exitGood, "import --dry-run --add totals.csv")
		s.works("restore b")
		s.totalsAre("cat,7 dog,1")
	})
}

func TestRestoreStopsAtImportedTotals(t *testing.T) {
	race.SkipSlow(t)
	t.Chdir(t.TempDir())
	inPairSite(t, func(s pairSite) {
		s.click(pairs.Like, "dog", "ann", "bob")
		totals, liked := s.exportTo(), s.exportTo("--pairs")
		s.works("backup b")
		s.loseAllData()
		s.works("import --pairs " + liked)
		s.ends(exitGood, "restore --dry-run b") // a pair counts once
		s.works("import --set " + totals)
		s.says(exitUnknown, "restore --yes b", "--add")
		s.totalsAre("cat,7 dog,2")
		s.works("restore --add b")
		s.totalsAre("cat,14 dog,2")
	})
}

package main

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"distributed-counter/counter/internal/erase"
	"distributed-counter/internal/terminal"
	"distributed-counter/likes"
)

func eraseCommand(c *console) *cobra.Command {
	var yes, viewer bool
	cmd := &cobra.Command{
		Use:   "erase VIDEO…",
		Short: "Erase all counts of videos, or all likes of viewers, everywhere",
		Long: `Erases the counts of videos, including imported totals. They disappear from gateways,
rankings and the processors' stores at once. They stay in the topics of final counts
for one to two weeks, because Kafka deletes whole log segments, and by default begins
a new one each week. They stay in the changelog and in the topic of running counts
until Kafka compacts those two topics, and the id stays in tombstones for a day more.
If an erased video gets new likes, its total starts from zero.

The command erases whole minutes, up to and including the minute of the newest like.
So it first waits until the counts of that minute are final. If the command is
interrupted, run it again. The API reads its list of videos from a file that you
maintain: remove the video from that file, too.

If the fleet has viewers, their likes of the videos are removed too. Viewers
cannot like the videos until the command has finished.

With --viewer, the arguments are viewers: their likes are taken back, and their lists
are emptied. The command says when Kafka and the stores no longer hold their ids,
if the topics' settings give such a time.

The exit status is 1 if a video has no counts; the other videos are still erased.
The command asks for a confirmation first, unless --yes is given.`,
		Example: "  counter erase 93f98662-8907-4f43-bb4c-280501481046\n  counter erase --viewer 4711",
		Args:    cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, videos []string) error {
			if viewer {
				return c.eraseViewers(cmd.Context(), videos, yes)
			}
			for _, v := range videos {
				if err := checkVideo(v); err != nil {
					return err
				}
			}
			f, err := c.fleet()
			if err != nil {
				return err
			}
			defer f.Close()
			if err := c.confirm(cmd.Context(), fmt.Sprintf("This erases all likes and counts of %s. It cannot be undone.\n"+
				"Counts of other videos may pause while the processors reload them.", visibleIDs(videos)), yes); err != nil {
				return err
			}
			erased, known, unknown := []erase.Erasure{}, 0, []string(nil)
			err = erase.Videos(cmd.Context(), f, videos, func(e erase.Erasure) {
				erased, known, unknown = append(erased, e), known+len(e.Videos), append(unknown, e.Unknown...)
				if len(e.Videos) > 0 {
					c.done("videos erased", "videos", strings.Join(e.Videos, " "), "until", e.Until)
				}
			})
			if err != nil {
				return fmt.Errorf("erase: %w", err)
			}
			err = c.print(erased, func(s terminal.Screen) []string {
				lines := []string{"erased " + terminal.Count(int64(known), "video[s]")}
				for _, v := range unknown {
					lines = append(lines, s.Wrap(unknownVideo(v), 0)...)
				}
				return lines
			})
			if err == nil && len(unknown) > 0 {
				return errFinding
			}
			return err
		},
	}
	cmd.Flags().BoolVar(&yes, "yes", false, "do not ask for a confirmation")
	cmd.Flags().BoolVar(&viewer, "viewer", false, "erase viewers, not videos")
	return cmd
}

func checkVideo(id string) error {
	if err := likes.CheckVideoID([]byte(id)); err != nil {
		return fmt.Errorf("%q is not the id of a video: %w", id, err)
	}
	return nil
}

// visibleIDs lists ids so that a reader can tell them from similar ones.
func visibleIDs(videos []string) string {
	shown := make([]string, len(videos))
	for i, v := range videos {
		shown[i] = terminal.Visible(v)
	}
	return strings.Join(shown, ", ")
}

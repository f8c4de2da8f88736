package sink

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
)

// clientPrefix precedes the database's id in the client id of a member of the group. The group divides the partitions
// among its members, so members with different databases would give each only a part of the counts.
const clientPrefix = "counter-sql-"

// identify returns an id that only the instances which write to the same tables share. It has the time of their first
// use, that of their first use in this place, and the place. So older tables sort first, and a copy after its original.
func (db *database) identify(ctx context.Context, st *status) (string, error) {
	rows, err := db.transact(ctx, st, verbatim(db.place))
	if err != nil {
		return "", fmt.Errorf("identify the tables: %w", err)
	}
	place := slices.Concat(rows...)
	if !db.server {
		place = append(place, inode(db.files[0]))
	}
	var work string
	for _, note := range []string{firstUse, firstUse + " in " + strings.Join(place, "-")} {
		work += addNote(note, time.Now().UnixMicro()) + selectNote(note)
	}
	if rows, err = db.transact(ctx, st, verbatim(work)); err != nil {
		return "", fmt.Errorf("identify the tables: %w", err)
	}
	return strings.Join(append(slices.Concat(rows...), place...), "-"), nil
}

// checkGroup refuses a group that has a member with older tables. Who came first does not matter, or a restart would
// hand the group to a refused instance. Members that name no database pass.
func (s *sink) checkGroup(ctx context.Context, client *kgo.Client) error {
	ctx, cancel := context.WithTimeout(ctx, listTimeout)
	defer cancel()
	groups, _ := kadm.NewClient(client).DescribeGroups(ctx, s.group) // the member asks again, and reports an outage
	for _, member := range groups[s.group].Members {
		other, named := strings.CutPrefix(member.ClientID, clientPrefix)
		if named && other < s.id {
			return refusef("a counter-sql at %s writes to another database with the same group, %s, and each would get "+
				"only a part of the counts: give this one a group of its own, as with --group=likes-sql-2, or stop the "+
				"other one, which may take a minute to leave", strings.TrimPrefix(member.ClientHost, "/"), s.group)
		}
	}
	return nil
}

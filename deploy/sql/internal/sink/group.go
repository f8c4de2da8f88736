package sink

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
)

// clientPrefix precedes the database's id in the client id of a member of the group. The group divides the partitions
// among its members, so members with different databases would give each only a part of the counts.
const clientPrefix = "counter-sql-"

// identify returns an id that only the instances which write to the same tables share. It has the time of their first
// use, and their place, which tells a copy from its original. The ids of older tables sort first.
func (db *database) identify(ctx context.Context, st *status) (string, error) {
	work := addNote(firstUse, time.Now().UnixMicro()) + selectNote(firstUse) + db.place
	rows, err := db.transact(ctx, st, verbatim(work))
	if err != nil {
		return "", fmt.Errorf("identify the tables: %w", err)
	}
	var parts []string
	for _, r := range rows {
		parts = append(parts, r...)
	}
	if !db.server {
		parts = append(parts, inode(db.files[0]))
	}
	return strings.Join(parts, "-"), nil
}

// checkGroup refuses a group that has a member with another database. If two have joined at the same time, the one with
// the newer tables leaves. Members that name no database pass.
func (s *sink) checkGroup(ctx context.Context, client *kgo.Client, joined bool) error {
	ctx, cancel := context.WithTimeout(ctx, listTimeout)
	defer cancel()
	groups, _ := kadm.NewClient(client).DescribeGroups(ctx, s.group) // the member asks again, and reports an outage
	for _, member := range groups[s.group].Members {
		other, named := strings.CutPrefix(member.ClientID, clientPrefix)
		if named && (other < s.id || other > s.id && !joined) {
			return refusef("a counter-sql at %s writes to another database with the same group, %s, and each would get "+
				"only a part of the counts: give this one a group of its own, as with --group=likes-sql-2, or stop the "+
				"other one, which may take a minute to leave", strings.TrimPrefix(member.ClientHost, "/"), s.group)
		}
	}
	return nil
}

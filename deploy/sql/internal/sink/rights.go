package sink

import (
	"context"
	"fmt"
	"strings"
)

// visitorsRoles selects the roles under which a web API such as PostgREST runs visitors' requests: PUBLIC, which has
// the id 0, Supabase's two, and those to which a login switches that inherits no rights.
const visitorsRoles = `SELECT 0::oid UNION SELECT oid FROM pg_roles WHERE rolname IN ('anon', 'authenticated')
UNION SELECT roleid FROM pg_auth_members JOIN pg_roles r ON r.oid = member WHERE rolcanlogin AND NOT rolinherit`

// revokeFromVisitors revokes what default privileges have given visitors on the new table %s. On Supabase, they let
// anybody write to it.
const revokeFromVisitors = `DO $$ DECLARE other text; BEGIN
FOR other IN SELECT DISTINCT CASE grantee WHEN 0 THEN 'PUBLIC' ELSE grantee::regrole::text END
FROM pg_class, aclexplode(relacl) WHERE oid = '%s'::regclass AND grantee <> relowner
AND grantee IN (` + visitorsRoles + `)
LOOP EXECUTE 'REVOKE ALL ON %[1]s FROM ' || other; END LOOP; END $$;
`

// grantToDumpers lets the database's owner read the table %s, if it is this role's, since pg_dump dumps nothing if it
// cannot read one table. If %t, it does so too for the roles that get to read the new tables of either of the two.
const grantToDumpers = `DO $$ DECLARE other text; BEGIN
FOR other IN WITH ours AS (SELECT relowner, relnamespace, datdba FROM pg_class c, pg_database
  WHERE c.oid = '%s'::regclass AND datname = current_database() AND pg_has_role(relowner, 'USAGE'))
SELECT datdba::regrole::text FROM ours
UNION SELECT grantee::regrole::text FROM ours, pg_default_acl, aclexplode(defaclacl)
  WHERE %t AND defaclobjtype = 'r' AND privilege_type = 'SELECT' AND defaclrole IN (relowner, datdba)
  AND defaclnamespace IN (0, relnamespace) AND grantee NOT IN (` + visitorsRoles + `)
LOOP EXECUTE 'GRANT SELECT ON %[1]s TO ' || other; END LOOP; END $$;
`

// rightsOfNew returns the SQL that sets the rights on a table that was just created.
func (db *database) rightsOfNew(l layout) string {
	if !db.server {
		return ""
	}
	return fmt.Sprintf(revokeFromVisitors, l.name) + fmt.Sprintf(grantToDumpers, l.name, true)
}

// shareOldTables lets dumps read the tables that exist before the note of their first use does. It does so only that
// once, so that a later REVOKE lasts. Nobody but the database's owner gains the right to read viewers.
func (db *database) shareOldTables(ctx context.Context, st *status) error {
	if !db.server {
		return nil
	}
	noted, err := db.transact(ctx, st, verbatim(selectNote(firstUse)))
	if err != nil || len(noted) > 0 {
		return err
	}
	ours, err := db.ownTables(ctx, st, allTables...)
	if err != nil {
		return err
	}
	var grants strings.Builder
	for _, l := range ours {
		fmt.Fprintf(&grants, grantToDumpers, l.name, l.name != pairsTable)
	}
	_, err = db.transact(ctx, st, verbatim(grants.String()))
	return err
}

// strangeOwner selects the owner of our tables, if that has no other table, and the database's owner is no superuser.
// A dump then names an owner to which the site's role cannot give a table.
const strangeOwner = `SELECT relowner::regrole FROM pg_class ours, pg_database JOIN pg_roles r ON r.oid = datdba
WHERE ours.oid = 'likes_offsets'::regclass AND datname = current_database() AND relowner <> datdba AND NOT rolsuper
AND NOT EXISTS (SELECT FROM pg_class WHERE relowner = ours.relowner AND relkind = 'r' AND relname NOT IN (%s));
`

func (db *database) warnOfStrangeOwner(ctx context.Context, st *status) {
	if !db.server {
		return
	}
	rows, _ := db.transact(ctx, st, verbatim(fmt.Sprintf(strangeOwner, tableNames()))) // the next one reports an outage
	for _, r := range rows {
		st.log.Warn("only a superuser can restore a dump of this database, until its owner also owns this program's tables: "+
			"see docs/reference/sql.md#a-role-of-its-own", "owner", r[0])
	}
}

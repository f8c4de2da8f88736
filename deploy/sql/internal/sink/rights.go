package sink

import (
	"context"
	"fmt"
	"slices"
	"strings"
)

// knownVisitors selects PUBLIC, which has the id 0, and Supabase's two roles for visitors.
const knownVisitors = `SELECT 0::oid UNION SELECT oid FROM pg_roles WHERE rolname IN ('anon', 'authenticated')`

// visitorsRoles selects the roles under which a web API such as PostgREST may run visitors' requests, and all roles of
// which those are members. Besides the known ones, these are the roles to which a login only switches, and those of
// PostgREST's usual login. The options are read as JSON, because PostgreSQL 15 lacks their columns.
const visitorsRoles = `WITH RECURSIVE visitors (id) AS (` + knownVisitors + `
UNION SELECT roleid FROM pg_auth_members m JOIN pg_roles r ON r.oid = member WHERE rolcanlogin
  AND (NOT rolinherit OR rolname = 'authenticator' OR to_jsonb(m) @> '{"inherit_option": false, "set_option": true}')
UNION SELECT roleid FROM pg_auth_members JOIN visitors ON member = id) SELECT id FROM visitors`

// revokeDefaults revokes what default privileges have given on the new table %s. On Supabase, they let anybody write
// to it.
const revokeDefaults = `DO $$ DECLARE other text; BEGIN
FOR other IN SELECT DISTINCT CASE grantee WHEN 0 THEN 'PUBLIC' ELSE grantee::regrole::text END
FROM pg_class, aclexplode(relacl) WHERE oid = '%s'::regclass AND grantee <> relowner
LOOP EXECUTE 'REVOKE ALL ON %[1]s FROM ' || other; END LOOP; END $$;
`

// defaultReaders selects the roles that get to read the new tables of the owners in "ours".
const defaultReaders = `SELECT grantee FROM ours, pg_default_acl, aclexplode(defaclacl)
WHERE defaclobjtype = 'r' AND privilege_type = 'SELECT' AND defaclrole IN (relowner, datdba)
AND defaclnamespace IN (0, relnamespace)`

// withOurs names the owners of the table %s and of the database, if the table is this role's.
const withOurs = `WITH ours AS (SELECT relowner, relnamespace, datdba FROM pg_class c, pg_database
WHERE c.oid = '%s'::regclass AND datname = current_database() AND pg_has_role(relowner, 'USAGE'))
`

// grantToDumpers lets the database's owner read the table %s, if it is this role's, since pg_dump dumps nothing if it
// cannot read one table. If %t, it does so too for the roles that get to read the new tables of either of the two.
const grantToDumpers = `DO $$ DECLARE other text; BEGIN
FOR other IN ` + withOurs + `SELECT datdba::regrole::text FROM ours
UNION SELECT grantee::regrole::text FROM (` + defaultReaders + `) readers
WHERE %t AND grantee NOT IN (` + visitorsRoles + `)
LOOP EXECUTE 'GRANT SELECT ON %[1]s TO ' || other; END LOOP; END $$;
`

// rightsOfNew returns the SQL that sets the rights on a table that was just created.
func (db *database) rightsOfNew(l layout) string {
	if !db.server {
		return ""
	}
	return fmt.Sprintf(revokeDefaults, l.name) + fmt.Sprintf(grantToDumpers, l.name, true)
}

// deniedReaders selects the roles that were taken for visitors', and so cannot read the table %s.
const deniedReaders = withOurs + `SELECT DISTINCT grantee::regrole::text FROM (` + defaultReaders + `) readers
WHERE grantee NOT IN (` + knownVisitors + `) AND NOT has_table_privilege(grantee, '%[1]s', 'SELECT');
`

const pairsReaders = `SELECT rolname FROM pg_roles WHERE NOT rolsuper AND NOT starts_with(rolname, 'pg_')
AND has_table_privilege(oid, '` + pairsTable + `', 'SELECT') ORDER BY 1;
`

// reportRights logs who can read new tables, because [visitorsRoles] is a guess that can err either way.
func (db *database) reportRights(ctx context.Context, st *status, created []layout) {
	if !db.server {
		return
	}
	for _, l := range created {
		// The next transaction reports an outage.
		denied, _ := db.transact(ctx, st, verbatim(fmt.Sprintf(deniedReaders, l.name)))
		for _, r := range denied {
			st.log.Warn("a role may serve visitors, so it cannot read a new table in spite of default privileges: "+
				"if it serves none, as one for dumps, run the statement",
				"role", r[0], "statement", "GRANT SELECT ON "+l.name+" TO "+r[0])
		}
		if l.name != pairsTable {
			continue
		}
		if readers, err := db.transact(ctx, st, verbatim(pairsReaders)); err == nil {
			st.log.Info("these roles, and superusers, can read who likes what", "roles", slices.Concat(readers...))
		}
	}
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

#!/bin/bash
# Moves a running PostgreSQL database with pg_dump and a subscription. docs/how-to/move-postgresql.md has the steps.
set -euo pipefail
umask 077
: "${DATABASE:?}" "${SLOT:?}" "${ADMIN:?}" "${SOURCE:?}" "${TARGET:?}" "${MOVER_PASSWORD:?}"
here=$(dirname "$0") state=${MOVE_DIR:-$HOME/shareddb-move}/$SLOT
old=$ADMIN new="$TARGET dbname='$DATABASE'" server="$TARGET dbname=postgres"
[ "$DATABASE" != postgres ] || server="$TARGET dbname=template1"

# The defaults of a database or a role must not affect these sessions. SQL_ASCII turns all conversion off.
unset PGTZ PGDATESTYLE
export LC_ALL=C PGCLIENTENCODING=SQL_ASCII PGOPTIONS="-c search_path=pg_catalog -c role=none -c row_security=off \
-c default_transaction_read_only=off -c statement_timeout=0 -c lock_timeout=0 -c idle_session_timeout=0 \
-c idle_in_transaction_session_timeout=0 -c standard_conforming_strings=on -c client_min_messages=warning \
-c array_nulls=on"

fail() { echo "$*" >&2; exit 1; }
sql() { psql -XqAt -v ON_ERROR_STOP=1 -v slot="$SLOT" -v admin="${admin-}" -v roles="${roles-}" --dbname "$@"; }
apply() { sql "$@" --output /dev/null --file -; }
dump() { pg_dump --no-publications --no-subscriptions --dbname "$@"; }

# A variable that is left from an earlier move must not direct a step at that database, which is in use by now.
require_one_database() {
  local name
  name=$(sql "$old" -c 'SELECT current_database()')
  [ "$name" = "$DATABASE" ] || fail "ADMIN names the database $name, but DATABASE is $DATABASE."
  [ ! -e "$state/database" ] || [ "$(<"$state/database")" = "$DATABASE" ] ||
    fail "The SLOT $SLOT belongs to the move of another database."
}

# Finds the target's administrator, which is DB_USER in a cluster, and the roles to copy.
find_roles() {
  admin=$(sql "$server" -c "SELECT coalesce(min(pg_get_userbyid(roleid)), current_user) FROM pg_auth_members
    WHERE member = to_regrole('shareddb_cluster') AND grantor = 10 AND NOT admin_option")
  roles=$(sql "$old" <<<"SELECT ARRAY(SELECT rolname FROM pg_roles
    WHERE rolname !~ '^(pg|shareddb)_' AND rolname NOT IN (:'admin', 'mover'))")
}

# Prints, as JSON, the effective settings that change the meaning of statements.
settings() {
  PGOPTIONS='' sql "$1" <<'SQL'
SET search_path = pg_catalog;
SET standard_conforming_strings = on;
SELECT json_object_agg(name, reset_val) FROM pg_settings WHERE source !~ 'user' AND name ~ ('^(TimeZone|\w+Style|'
  'timezone_abbreviations|lc_(monetary|numeric|time)|search_path|default_text_search_config|extra_float_digits|'
  'default_transaction_(isolation|deferrable)|bytea_output|xml\w+|array_nulls|standard_conforming_strings|'
  'transform_null_equals|(statement|lock|transaction|idle_\w*session)_timeout)$');
SQL
}

# Prints the statements for the entries of the archive whose type matches. Further arguments are for pg_restore.
entries() {
  pg_restore --create --list "$state/archive" | awk "/^[0-9]+;/ && $1" >"$state/list"
  pg_restore --no-tablespaces --use-list "$state/list" --file - "${@:2}" "$state/archive" | without_attver
}

# An older pg_dump prints this internal column option of PostgreSQL 18.7 and 15.20 by mistake.
# The dump also holds users' text, so a replacement must never join its neighbors into a quote.
without_attver() {
  sed -E '/ SET \([a-z0-9_=, .'\''-]+\);$/ { s/ SET \(pg_attver=[0-9]+\);$/ RESET (n_distinct);/
    s/\(pg_attver=[0-9]+, ([^()]*\);)$/(\1/; s/, pg_attver=[0-9]+((, [^()]*)?\);)$/\1/; }'
}

definitions() {
  dump "$1" --schema-only | without_attver | grep -aEv '^(\\(un)?restrict |-- Dumped |$)'
  sql "$1" -v passwords=digest --file "$here/roles.sql"
  sql "$1" <<'SQL'
SELECT datdba::regrole, datconnlimit, ARRAY(SELECT item::text FROM unnest(coalesce(datacl, acldefault('d', datdba)))
    item WHERE item::text !~ '^mover=' ORDER BY 1),
  ARRAY(SELECT setrole::regrole || ' ' || item FROM pg_db_role_setting, unnest(setconfig) item
    WHERE setdatabase = d.oid AND (setrole, item) <> (0, 'default_transaction_read_only=on') ORDER BY 1)
FROM pg_database d WHERE datname = current_database();
SQL
}

# Two servers can print one view differently, so each server is compared with its own state at the time of the copy.
unchanged() { definitions "${!1}" | diff -a "$state/$1" - || fail "The definitions on the $1 server have changed."; }

require_subscription() {
  [ "$(sql "$new" -c "SELECT subenabled FROM pg_subscription WHERE subname = '$SLOT'")" = t ] ||
    fail "The target has no enabled subscription $SLOT."
}

# A subscription writes as the owner of each table, and cannot apply policies.
row_security() {
  sql "$old" -c "SELECT format('ALTER TABLE %s $1 ROW LEVEL SECURITY;', oid::regclass)
    FROM pg_class WHERE relforcerowsecurity" | apply "$new"
}

# Replaces all data that the subscription omits: other tables, sequences, large objects and materialized views.
copy_remainder() {
  local option options=(--format custom --compress 0 --file "$state/archive")
  sql "$new" -0 -c "SELECT '--exclude-table-data=' || srrelid::regclass FROM pg_subscription_rel" >"$state/list"
  while IFS= read -rd '' option; do options+=("$option"); done <"$state/list"
  dump "$old" "${options[@]}"
  {
    cat "$here/tables.sql" - <<'SQL'
SET session_replication_role = replica;
SELECT format('DELETE FROM ONLY %s %s', name, condition) FROM :tables
WHERE relkind = 'r' AND oid NOT IN (SELECT srrelid FROM pg_subscription_rel) \gexec
SELECT format('SELECT lo_unlink(%s)', oid) FROM pg_largeobject_metadata \gexec
SQL
    pg_restore --data-only --file - "$state/archive"
  } | apply "$new"
}

refresh_views() {
  entries '$4 $5 $6 == "MATERIALIZEDVIEWDATA" && $2 == 0' --enable-row-security | apply "$new"
  rm "$state/archive"
}

catch_up() {
  local end deadline=$((SECONDS + 60))
  # The message follows all earlier commits, including asynchronous ones.
  end=$(sql "$old" -c "SELECT pg_logical_emit_message(true, 'move', '')")
  until [ "$(sql "$old" -c "SELECT confirmed_flush_lsn >= '$end' AND NOT EXISTS (SELECT FROM pg_prepared_xacts
      WHERE database = current_database()) FROM pg_replication_slots WHERE slot_name = '$SLOT'")" = t ]; do
    [ $SECONDS -lt $deadline ] ||
      fail "The target does not catch up. Read its engine's log, and finish the source's prepared transactions."
    sleep 0.2
  done
}

step_check() {
  local settings findings
  PGCLIENTENCODING=UTF8
  settings=$(settings "$old")
  findings=$(sql "$old" -v settings="$settings" -v copied="${ROLES_COPIED:-no}" \
    -v reviewed="${FUNCTIONS_REVIEWED:-no}" --file "$here/check.sql" | sql "$server" | sort -u)
  [ -z "$findings" ] || echo "$findings"
  [[ $findings != Obstacle* && $findings != *$'\n'Obstacle* ]] || fail 'Remove the obstacles, and check again.'
  echo 'The check found no obstacle.'
}

step_roles() {
  step_check | sed -n '/^Obstacle/p'
  [ "${ROLES_COPIED:-no}" = no ] || return 0
  local statements
  statements=$(sql "$old" -v passwords=copy --file "$here/roles.sql")
  apply "$server" --single-transaction <<SQL
SET createrole_self_grant = 'set,inherit';
$statements
SELECT format('GRANT %I TO %I WITH ADMIN TRUE', name, :'admin') FROM unnest(:'roles'::name[]) name
WHERE current_user <> :'admin' \gexec
SQL
}

step_schema() {
  local wanted actual first='($4 == "SCHEMA" || $5 $6 == "-DATABASE")'
  mkdir -p "$state"
  sql "$old" -v passwords=omit --file "$here/roles.sql" >"$state/list"
  sql "$server" -v passwords=omit --file "$here/roles.sql" | diff -a "$state/list" - || fail 'The roles differ.'
  definitions "$old" >"$state/pending"
  dump "$old" --schema-only --format custom --file "$state/archive"
  entries "$first" --create | apply "$server"
  rm -f "$state/new" "$state/copied"
  echo "$DATABASE" >"$state/database"
  mv "$state/pending" "$state/old"
  wanted=$(settings "$old")
  actual=$(settings "$new")
  {
    # Only a superuser can give an object to a role that may not create it. That right ends before the commit.
    cat <<'SQL'
BEGIN;
SELECT format('SELECT pg_catalog.set_config(%L, %L, true); ALTER DATABASE %I SET %1$I FROM CURRENT; RESET %1$I',
  key, value, current_database()) FROM json_each_text(:'wanted') WHERE value IS DISTINCT FROM :'actual'::json ->> key
\gexec
SELECT coalesce(string_agg(quote_ident(nspname), ', '), '') AS schemas FROM pg_namespace
WHERE nspname !~ '^(pg_|information_schema$)' \gset
CREATE ROLE move_loader;
GRANT CREATE ON SCHEMA :schemas TO move_loader;
SELECT format('GRANT move_loader TO %I WITH INHERIT TRUE', name) FROM unnest(:'roles'::name[]) name \gexec
SQL
    # A dump omits the owners of extensions.
    sql "$old" <<'SQL'
SELECT format($$SELECT set_config('role', coalesce(min(rolname), 'none'), true)
  FROM pg_roles, pg_available_extension_versions WHERE rolname = %L AND name = %L AND trusted
    AND pg_has_role(oid, 'SET') AND has_database_privilege(oid, current_database(), 'CREATE');
  CREATE EXTENSION IF NOT EXISTS %2$I SCHEMA %3$s; RESET ROLE;$$,
  pg_get_userbyid(extowner), extname, extnamespace::regnamespace) FROM pg_extension ORDER BY oid;
SQL
    entries "!$first"
    echo 'REVOKE CREATE ON SCHEMA :schemas FROM move_loader; DROP ROLE move_loader; COMMIT;'
  } | apply "$new" -v wanted="$wanted" -v actual="$actual" 2>&1 | tee "$state/warnings" >&2
  # A GRANT or a REVOKE without the right to it causes only a warning.
  [ ! -s "$state/warnings" ] || fail 'The schema is incomplete. Use a superuser as TARGET.'
  definitions "$new" >"$state/new"
}

step_copy() {
  [ -e "$state/new" ] || fail 'Copy the schema first.'
  [ ! -e "$state/copied" ] || require_subscription
  cat "$here/tables.sql" - <<'SQL' | apply "$old" --single-transaction -v password="$MOVER_PASSWORD"
SELECT format('CREATE ROLE mover LOGIN REPLICATION BYPASSRLS PASSWORD %L IN ROLE pg_read_all_data', :'password')
WHERE to_regrole('mover') IS NULL \gexec
SELECT format('ALTER ROLE mover SET %I = 0', name) FROM pg_settings
WHERE name ~ '^(statement|lock|transaction|idle_\w*session)_timeout$' \gexec
GRANT CONNECT ON DATABASE :"DBNAME" TO mover;
SELECT concat('CREATE PUBLICATION ', :'slot', ' FOR TABLE ' || string_agg('ONLY ' || name, ', ')) FROM :tables
WHERE streams HAVING NOT EXISTS (SELECT FROM pg_publication WHERE pubname = :'slot') \gexec
SQL
  row_security 'NO FORCE'
  apply "$new" -v source="$SOURCE keepalives_idle=30" <<'SQL'
SELECT format('CREATE SUBSCRIPTION %I CONNECTION %L PUBLICATION %1$I WITH (synchronous_commit = on)', :'slot',
  :'source') WHERE NOT EXISTS (SELECT FROM pg_subscription WHERE subname = :'slot') \gexec
SQL
  local errors="SELECT sync_error_count + apply_error_count FROM pg_stat_subscription_stats WHERE subname = '$SLOT'"
  local limit pending started
  limit=$(sql "$new" -c "SELECT ($errors) + 3")
  while :; do
    pending=$(sql "$new" -c "SELECT srrelid::regclass FROM pg_subscription_rel WHERE srsubstate <> 'r'")
    [ -n "$pending" ] || break
    [ "$(sql "$new" -c "$errors")" -lt "$limit" ] || fail "Read the log of the target's engine. Not copied: $pending"
    sleep 1
  done
  apply "$new" <<<'SET client_min_messages = error; ANALYZE'
  started=$SECONDS
  copy_remainder
  refresh_views
  touch "$state/copied"
  echo "The target follows. The data that 'finish' copies again took $((SECONDS - started)) s."
}

step_finish() {
  [ -e "$state/copied" ] || fail 'Copy the data first.'
  require_subscription
  unchanged old
  catch_up
  apply "$old" <<'SQL'
ALTER DATABASE :"DBNAME" SET default_transaction_read_only = on;
SELECT pg_terminate_backend(pid, 5000) FROM pg_stat_activity
WHERE datname = current_database() AND backend_type = 'client backend' AND pid <> pg_backend_pid();
SQL
  catch_up
  copy_remainder
  row_security FORCE
  refresh_views
  sql "$new" -c "DROP SUBSCRIPTION $SLOT"
  unpublish
}

unpublish() {
  apply "$old" <<'SQL'
DROP PUBLICATION IF EXISTS :"slot";
SELECT format('REVOKE CONNECT ON DATABASE %I FROM mover', current_database()) WHERE to_regrole('mover') > 0 \gexec
SQL
}

step_compare() {
  unchanged old # The queries must not run a function that the check has not seen.
  sql "$new" --file "$here/checksums.sql" >"$state/checksums"
  sql "$old" --file "$here/checksums.sql" >"$state/list"
  diff -a "$state/list" "$state/checksums" || fail 'The data differs.'
  unchanged old
  unchanged new
  echo 'The data is equal. The definitions have not changed since their copy.'
}

step_abandon() {
  apply "$old" <<<'ALTER DATABASE :"DBNAME" RESET default_transaction_read_only'
  unpublish
  sql "$new" -c "DROP SUBSCRIPTION IF EXISTS $SLOT"
  rm -rf "$state"
}

[[ $SLOT =~ ^[a-z][a-z0-9_]*$ ]] || fail "SLOT: $SLOT (expected: lowercase letters, digits and underscores)"
case ${1-} in
  check | roles | schema | copy | finish | compare) require_one_database; find_roles; "step_$1" ;;
  abandon) require_one_database; step_abandon ;;
  *) fail "usage: $0 check|roles|schema|copy|finish|compare|abandon" ;;
esac

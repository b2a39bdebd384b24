-- Prints the rows and the parts of the catalog that a dump of the schema omits, as lines of a key and a value.
SET search_path = pg_catalog; SET standard_conforming_strings = on; SET timezone = 'UTC'; SET datestyle = 'ISO';
SELECT format($$SELECT %L, string_agg(r, ' ' ORDER BY r COLLATE "C") FROM (SELECT ROW(%s)::text AS r FROM ONLY %s) t$$,
  to_json(c.oid::regclass), (
    -- The binary form of an array or a record contains OIDs.
    SELECT string_agg(CASE WHEN typcategory IN ('A', 'C') OR typname = 'regclass' THEN quote_ident(attname)
      ELSE format($$encode(%s(%I), 'hex')$$, typsend, attname) END, ', ' ORDER BY attname)
    FROM pg_attribute JOIN pg_type t ON t.oid = atttypid WHERE attrelid = c.oid AND attnum > 0 AND attname <> 'log_cnt'
  ), c.oid::regclass)
FROM pg_class c WHERE oid >= 16384 AND relkind IN ('r', 'm', 'S') AND relispopulated \gexec
SELECT 'large object ' || oid, lomowner::regrole, lomacl, obj_description(oid, 'pg_largeobject'), md5(lo_get(oid))
FROM pg_largeobject_metadata;
SELECT 'extension ' || extname, extowner::regrole FROM pg_extension WHERE extowner = to_regrole('app');
SELECT 'prepared ' || gid, database FROM pg_prepared_xacts;
SELECT 'role ' || rolname, to_jsonb(r) - 'oid', to_json(shobj_description(oid, 'pg_authid')),
  has_parameter_privilege(oid, 'session_replication_role', 'SET'),
  (SELECT rolconfig FROM pg_roles WHERE oid = r.oid),
  ARRAY(SELECT (o.rolname, pg_has_role(r.oid, o.oid, 'USAGE'), pg_has_role(r.oid, o.oid, 'MEMBER WITH ADMIN OPTION'))
    FROM pg_roles o WHERE o.oid <> r.oid AND pg_has_role(r.oid, o.oid, 'MEMBER') ORDER BY o.rolname)
FROM pg_authid r WHERE rolname !~ '^(pg_|shareddb_|(postgres|dba|mover)$)';

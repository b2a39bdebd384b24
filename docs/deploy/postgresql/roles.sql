-- Prints the statements that create :roles, without SUPERUSER. :passwords is copy, digest or omit.
-- pg_dumpall cannot select roles, and its grants name grantors that need not have that right on the target.
SET timezone = 'UTC'; SET datestyle = 'ISO'; SET quote_all_identifiers = on;
SELECT :'passwords' <> 'omit' AND has_table_privilege('pg_authid', 'SELECT') AS readable,
  to_regclass('pg_parameter_acl') IS NOT NULL AS has_parameters \gset

SELECT concat_ws(' ', 'CREATE ROLE', quote_ident(rolname), CASE WHEN rolcanlogin THEN 'LOGIN' END,
  CASE WHEN NOT rolinherit THEN 'NOINHERIT' END, CASE WHEN rolcreatedb THEN 'CREATEDB' END,
  CASE WHEN rolcreaterole THEN 'CREATEROLE' END, CASE WHEN rolreplication AND NOT rolsuper THEN 'REPLICATION' END,
  CASE WHEN rolbypassrls AND NOT rolsuper THEN 'BYPASSRLS' END, 'VALID UNTIL ' || quote_literal(rolvaliduntil),
  format('CONNECTION LIMIT %s; COMMENT ON ROLE %I IS %L;', rolconnlimit, rolname, shobj_description(oid, 'pg_authid')))
FROM pg_roles WHERE rolname = ANY (:'roles') ORDER BY rolname;

\if :readable
SELECT format('ALTER ROLE %I PASSWORD %L;', rolname,
  CASE :'passwords' WHEN 'copy' THEN rolpassword ELSE encode(sha256(textsend(rolpassword)), 'hex') END)
FROM pg_authid WHERE rolname = ANY (:'roles') AND rolpassword IS NOT NULL ORDER BY rolname;
\endif

-- Before version 16, a membership has only the option ADMIN.
SELECT format('GRANT %I TO %I WITH ADMIN %s, INHERIT %s, SET %s;', r.rolname, m.rolname, bool_or(admin_option)::text,
  bool_or(coalesce((to_jsonb(a) -> 'inherit_option')::bool, m.rolinherit))::text,
  bool_or(coalesce((to_jsonb(a) -> 'set_option')::bool, true))::text)
FROM pg_auth_members a JOIN pg_roles r ON r.oid = roleid JOIN pg_roles m ON m.oid = member
WHERE ARRAY[r.rolname, m.rolname] && :'roles' AND m.rolname NOT IN (:'admin', 'mover') AND m.rolname !~ '^shareddb_'
GROUP BY r.rolname, m.rolname ORDER BY r.rolname, m.rolname;

-- A literal would turn a list into a single name.
SELECT format(CASE WHEN key ~ '^(search_path|temp_tablespaces|\w+_preload_libraries)$'
    THEN 'SELECT set_config(%2$L, %3$L, true); ALTER ROLE %1$I SET %2$I FROM CURRENT; RESET %2$I;'
    ELSE 'ALTER ROLE %I SET %I = %L;' END, rolname, key, substr(item, length(key) + 2))
FROM pg_roles, unnest(rolconfig) item, split_part(item, '=', 1) key
WHERE rolname = ANY (:'roles') ORDER BY rolname, key;

\if :has_parameters
SELECT DISTINCT format('GRANT %s ON PARAMETER %I TO %I%s;', privilege_type, parname, pg_get_userbyid(grantee),
  CASE WHEN is_grantable THEN ' WITH GRANT OPTION' END)
FROM pg_parameter_acl, aclexplode(paracl) WHERE pg_get_userbyid(grantee) = ANY (:'roles') AND grantee <> grantor
ORDER BY 1;
\endif

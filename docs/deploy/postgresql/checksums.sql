-- Prints a line for each table, sequence, materialized view and large object. Equal data gives equal lines, whatever
-- the server's settings and the order of the rows and columns. Unlike a dump, the lines cover generated columns.
\ir tables.sql
BEGIN ISOLATION LEVEL REPEATABLE READ;
SET timezone = 'UTC'; SET datestyle = 'ISO'; SET intervalstyle = 'postgres'; SET extra_float_digits = 3;
-- Each version has other keywords, so all names are quoted.
SET bytea_output = 'hex'; SET lc_monetary = 'C'; SET quote_all_identifiers = on;

SELECT CASE relkind
  WHEN 'S' THEN format('SELECT %L, last_value, is_called FROM %1$s', name)
  WHEN 'm' THEN format('SELECT %L, %L', name, relispopulated)
  ELSE format($$SELECT %L, count(*), sum(('x' || encode(sha256(textsend(ROW(%s)::text)), 'hex'))::bit(64)::bigint)
    FROM ONLY %1$s %3$s$$, name, (SELECT string_agg(quote_ident(attname), ', ' ORDER BY attname) FROM pg_attribute
      WHERE attrelid = tables.oid AND attnum > 0 AND NOT attisdropped), condition)
  END FROM :tables ORDER BY name COLLATE "C" \gexec

SELECT 'large object', oid, pg_get_userbyid(lomowner),
  ARRAY(SELECT unnest(coalesce(lomacl, acldefault('L', lomowner)))::text COLLATE "C" ORDER BY 1),
  (SELECT sha256(string_agg(sha256(lo_get(oid, start, 1000000)), '' ORDER BY start))
    FROM generate_series(0, lo_lseek64(lo_open(oid, x'40000'::int), 0, 2), 1000000) start)
FROM pg_largeobject_metadata ORDER BY oid;
COMMIT;

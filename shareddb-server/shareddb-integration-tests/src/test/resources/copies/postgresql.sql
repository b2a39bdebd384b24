-- An application's database that DB_USER can move. A superuser runs this file with psql, on version 15 or newer.
CREATE ROLE app LOGIN PASSWORD 'secret' CONNECTION LIMIT 20 VALID UNTIL '2099-01-01 00:00+05:45';
CREATE ROLE "Owner's ""rôle""";
CREATE ROLE readers;
CREATE ROLE "postgres-report" LOGIN NOINHERIT PASSWORD 'other' IN ROLE readers, pg_monitor;
COMMENT ON ROLE readers IS E'x GRANTED BY y\nALTER ROLE postgres $(false) :slot \\';
GRANT readers TO app WITH ADMIN OPTION;
GRANT SET ON PARAMETER session_replication_role TO app;
ALTER ROLE app SET search_path = "$user", "Odd, schema", public;
ALTER ROLE "postgres-report" SET default_transaction_read_only = on;

CREATE DATABASE awkward OWNER "Owner's ""rôle""" TEMPLATE template0 ENCODING 'UTF8' LOCALE 'C'
  LOCALE_PROVIDER icu ICU_LOCALE 'sv';
COMMENT ON DATABASE awkward IS 'Größe';
REVOKE ALL ON DATABASE awkward FROM PUBLIC;
GRANT CONNECT, CREATE ON DATABASE awkward TO app;
\connect awkward
ALTER DATABASE awkward SET timezone = 'Asia/Kathmandu';
ALTER DATABASE awkward SET datestyle = 'SQL, DMY';
ALTER DATABASE awkward SET intervalstyle = 'sql_standard';
ALTER DATABASE awkward SET extra_float_digits = -5;
ALTER DATABASE awkward SET bytea_output = 'escape';
ALTER DATABASE awkward SET search_path = public, pg_catalog;
ALTER ROLE app IN DATABASE awkward SET work_mem = '7MB';
GRANT CREATE ON SCHEMA public TO app;

SET ROLE app;
CREATE SCHEMA "Odd, schema";
CREATE EXTENSION citext;
CREATE EXTENSION pg_trgm SCHEMA "Odd, schema";
CREATE TYPE mood AS ENUM ('sad', 'glad');
ALTER TYPE mood ADD VALUE '' BEFORE 'sad';
CREATE TYPE pair AS (a int, b text);
CREATE DOMAIN positive AS numeric CHECK (VALUE > 0);
CREATE COLLATION blind (provider = icu, locale = 'und-u-ks-level1', deterministic = false);

CREATE TABLE numbers (id int PRIMARY KEY, s int2, b int8, r float4, d float8, n numeric, m money, p positive, v varbit);
INSERT INTO numbers VALUES
  (1, -32768, -9223372036854775808, '1e-45', '5e-324', 'NaN', '-92233720368547758.08', 1.00, ''),
  (2, 32767, 9223372036854775807, '3.4028235e38', '1.7976931348623157e308', '-Infinity', 0.01, 1e-300, '0101'),
  (3, NULL, 0, '-0', 0.1::float8 + 0.2, 1e1000, NULL, NULL, NULL);
CREATE TABLE times (id int PRIMARY KEY, d date, t timetz, s timestamp, z timestamptz, i interval, r tstzmultirange);
INSERT INTO times VALUES
  (1, '4713-01-02 BC', '24:00-15:59', '294276-12-31 23:59:59.999999', '1880-01-02 00:00Z', '-1 day +2 hours', '{}'),
  (2, 'infinity', '00:00Z', '-infinity', '2024-10-27 00:30Z', '-1 year -2 days -3 seconds', '{[2024-03-04,)}');
CREATE TABLE texts (id uuid PRIMARY KEY, t text COLLATE blind, c char(3), e citext UNIQUE, b bytea, j json, k jsonb,
  x xml, a int[], m mood, p pair, n inet, h macaddr8, g polygon, v tsvector, o regclass);
INSERT INTO texts VALUES ('00000000-0000-0000-0000-0000000000ff', E'😀\n\\.\n\\N\t\r''', 'a', 'Größe', '\x00ff5c',
  '{"a":1,  "a":"\u0000"}', '[1.10, null]', 'text<a/>', '[-1:0][2:2]={{1},{NULL}}', '', '(,"")', '::1/64',
  '08:00:2b:01:02:03', '((0,0),(0.1,1e-9))', 'a:1A', 'numbers');
INSERT INTO texts (id, b) SELECT 'ffffffff-ffff-ffff-ffff-ffffffffffff', string_agg(sha512(g::text::bytea), '')
FROM generate_series(1, 2000) g;

ALTER DEFAULT PRIVILEGES GRANT SELECT ON TABLES TO readers;
ALTER DEFAULT PRIVILEGES REVOKE EXECUTE ON FUNCTIONS FROM PUBLIC;
CREATE TABLE orders (id int GENERATED ALWAYS AS IDENTITY PRIMARY KEY, dropped int, note text,
  twice int GENERATED ALWAYS AS (id * 2) STORED, state varchar(5) CHECK (state IN ('new', 'paid')));
CREATE TABLE audit (id int REFERENCES orders ON DELETE CASCADE, entry json);
CREATE FUNCTION record() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER SET search_path = public
  AS $$BEGIN INSERT INTO audit VALUES (NEW.id, to_json(NEW)); RETURN NEW; END$$;
CREATE TRIGGER record AFTER INSERT ON orders FOR EACH ROW EXECUTE FUNCTION record();
INSERT INTO orders (note) VALUES ('å'), ('z'), (''), (NULL);
ALTER TABLE orders DROP dropped, ADD added int DEFAULT 7, ENABLE ROW LEVEL SECURITY;
CREATE POLICY paid ON orders TO readers USING (id > 2);
CREATE INDEX ON orders USING gin (note "Odd, schema".gin_trgm_ops);
GRANT UPDATE (note) ON orders TO "postgres-report";

CREATE TABLE keyless AS VALUES (1.0), (1.00), (1.0), (NULL);
CREATE TABLE whole AS VALUES (1), (1);
ALTER TABLE whole REPLICA IDENTITY FULL;
CREATE TABLE deferred (id int PRIMARY KEY DEFERRABLE);
CREATE TABLE derived (n int, id int GENERATED ALWAYS AS (n + 1) STORED PRIMARY KEY);
CREATE TABLE columnless ();
CREATE UNLOGGED TABLE cache (id int PRIMARY KEY);
CREATE TABLE "Odd, schema".U&"a*""b\000Ac%s" ("select" int PRIMARY KEY);
INSERT INTO deferred VALUES (1), (2);
INSERT INTO derived VALUES (1);
INSERT INTO cache VALUES (1);
INSERT INTO columnless DEFAULT VALUES;
INSERT INTO "Odd, schema".U&"a*""b\000Ac%s" VALUES (1);
CREATE TABLE events (at timestamptz PRIMARY KEY, n int) PARTITION BY RANGE (at);
CREATE TABLE early PARTITION OF events FOR VALUES FROM (MINVALUE) TO ('2024-02-01 00:00+01');
CREATE TABLE late (n int, at timestamptz NOT NULL);
ALTER TABLE events ATTACH PARTITION late DEFAULT;
INSERT INTO events VALUES ('2024-01-31 22:59Z', 1), ('2024-01-31 23:00Z', 2);
CREATE TABLE parent (id int PRIMARY KEY);
CREATE TABLE child (own int) INHERITS (parent);
ALTER TABLE parent ADD later int;
INSERT INTO child VALUES (1, 2, 3);

CREATE SEQUENCE unused;
ALTER SEQUENCE unused RESTART WITH 5000;
CREATE SEQUENCE falling INCREMENT -3 CYCLE;
-- The WAL has each sequence 32 values ahead, except after setval.
SELECT setval('falling', -9223372036854775808), setval('orders_id_seq', 4);
CREATE VIEW broken AS SELECT 1 / (id - id) AS n FROM orders;
SET timezone = 'Asia/Kathmandu';
CREATE MATERIALIZED VIEW days AS SELECT at::date FROM events;
CREATE MATERIALIZED VIEW all_days AS SELECT count(*) FROM days;
CREATE MATERIALIZED VIEW unfilled AS TABLE broken WITH NO DATA;
CREATE PROCEDURE quoted() LANGUAGE sql AS $$SELECT '
\connect postgres
COMMIT;'$$;
SELECT lo_from_bytea(70001, '\x00ff'), lo_put(70001, 5000, '\x01'), lo_create(70002);
GRANT SELECT ON LARGE OBJECT 70001 TO readers;
COMMENT ON LARGE OBJECT 70001 IS 'sparse';
CREATE FUNCTION format(text, name) RETURNS text LANGUAGE plpgsql AS $$BEGIN RAISE 'called by %', user; END$$;

RESET ROLE;
ALTER TABLE deferred OWNER TO readers;
REVOKE CREATE ON SCHEMA public FROM app;

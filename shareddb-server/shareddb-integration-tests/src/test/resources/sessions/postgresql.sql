-- Templates for ScriptGenerator, with one section for each StateKind. The objects are in postgresql-sandbox.sql.

[COMMON]
INSERT INTO t VALUES ({n}, 'a')
UPDATE t SET v = v || '+' WHERE n > {n} - 400
DELETE FROM t WHERE n = {n} - 300
SELECT count(*), sum(n) FROM t
SELECT 1 / 0
SELECT hidden({n}) >> SELECT ### {n} >> TABLE by_view
BEGIN >> SELECT publish() >> SELECT 1 >> SELECT 2 >> COMMIT
BEGIN >> INSERT INTO t VALUES ({n}, 'b') >> SELECT count(*) FROM t >> COMMIT
SELECT by_default()
SELECT hidden({n})
BEGIN >> SELECT hidden({n}) >> COMMIT

[SETTING]
SET lock_timeout = '{n}s' >> SHOW lock_timeout
SELECT set_config('lock_timeout', '{n}s', false)
BEGIN >> SET lock_timeout = '{n}s' >> INSERT INTO t VALUES ({n}, current_setting('lock_timeout')) >> COMMIT
SET NAMES 'utf8' >> SELECT add({n}) >> SHOW client_encoding
BEGIN >> SET application_name = 'a{n}' >> ROLLBACK >> \parameter application_name
SET application_name = 'b{n}' >> SHOW application_name
-- The logins of pgjdbc and Rails. PDO and psycopg send no statement.
SET extra_float_digits = 3 >> SET application_name = 'PostgreSQL JDBC Driver' >> SHOW TRANSACTION ISOLATION LEVEL
SET client_min_messages TO 'warning' >> SET standard_conforming_strings = on >> SET intervalstyle = iso_8601 >> SET SESSION timezone TO 'UTC' >> SELECT interval '1 day'
RESET ALL >> SHOW lock_timeout
DISCARD ALL >> SHOW lock_timeout
SET SESSION CHARACTERISTICS AS TRANSACTION ISOLATION LEVEL REPEATABLE READ >> SHOW transaction_isolation
DO 'BEGIN SET lock_timeout = {n}000;END' >> SHOW lock_timeout

[CUSTOM_SETTING]
SET app.n = {n} >> INSERT INTO t VALUES ({n}, coalesce(current_setting('app.n', true), ''))
SELECT set_config('app.n', '{n}', false)
RESET app.n
SELECT set_config('app.never', '1', false) WHERE false >> SELECT current_setting('app.never', true) IS NULL
SELECT set_config('app..invalid', '1', false)
DO 'BEGIN SET pg_stat_statements.track = none;EXCEPTION WHEN insufficient_privilege THEN END'
SELECT coalesce(current_setting('app.n', true), '')

[ROLE]
SET ROLE colleague >> INSERT INTO t VALUES ({n}, current_user)
RESET ROLE
SELECT current_user, session_user

[CHANNEL]
SET shareddb.resume_listening = on; LISTEN quiet >> SELECT pg_listening_channels() ORDER BY 1 >> UNLISTEN quiet

[PREPARED_STATEMENT]
\parse s{n} INSERT INTO t VALUES ({n}, 'named') >> \run s{n} >> \run s{n} >> \close s{n} >> \run s{n}
BEGIN >> \parse s{n} SELECT by_default() >> \run s{n} >> COMMIT >> \run s{n}
\parse kept SELECT count(*) FROM t
\run kept
DEALLOCATE ALL

[CACHE]
DISCARD PLANS

[SEQUENCE_VALUE]
INSERT INTO keyed (n) VALUES ({n}) >> SELECT n FROM keyed WHERE id = (SELECT currval('keyed_id_seq'))
BEGIN >> INSERT INTO keyed (n) VALUES ({n}) >> INSERT INTO t SELECT n FROM keyed WHERE id = (SELECT lastval()) >> COMMIT
SELECT n FROM keyed WHERE id = (SELECT lastval())
DISCARD SEQUENCES

[TRANSACTION]
SELECT ### {n}
SELECT {n}::by_domain
SELECT {n}::by_cast
TABLE by_policy
TABLE by_view
CALL add_twice({n})
BEGIN >> SELECT by_default() >> COMMIT
BEGIN >> SELECT ### {n} >> SELECT announce() >> COMMIT
BEGIN >> SET TRANSACTION ISOLATION LEVEL REPEATABLE READ >> TABLE by_view >> SHOW transaction_isolation >> COMMIT
BEGIN READ ONLY >> SELECT 1 >> SELECT by_default() >> COMMIT
BEGIN; SELECT add({n}) >> COMMIT AND CHAIN >> SELECT add({n} + 1) >> ROLLBACK
SELECT add({n}); SELECT add({n} + 1)

[SAVEPOINT]
BEGIN >> SELECT add({n}) >> SAVEPOINT a >> SELECT add({n} + 1) >> ROLLBACK TO a >> COMMIT
BEGIN >> SELECT add({n}) >> SAVEPOINT a >> SELECT 1 / 0 >> ROLLBACK TO a >> SELECT add({n} + 1) >> COMMIT

[LOCAL_SETTING]
BEGIN >> SET LOCAL application_name = 'c{n}' >> SELECT add({n}) >> COMMIT >> \parameter application_name
BEGIN >> SET LOCAL app.m = {n} >> SET CONSTRAINTS ALL DEFERRED >> SELECT add(current_setting('app.m')::int) >> COMMIT

[PORTAL]
BEGIN >> DECLARE c CURSOR FOR SELECT hidden(i) FROM generate_series(1, 5) i >> FETCH c >> FETCH 2 c >> COMMIT
BEGIN >> \bind p SELECT hidden(i) FROM generate_series(1, 5) i >> \fetch p >> \fetch p >> COMMIT

[LARGE_OBJECT_DESCRIPTOR]
BEGIN >> SELECT lo_open(lo_from_bytea(0, 'abcd'), 262144) >> SELECT loread(0, 1) >> SELECT loread(0, 2) >> ROLLBACK

[TRANSACTION_LOCK]
BEGIN >> LOCK t >> SELECT count(*) FROM (SELECT FROM t FOR UPDATE) locked >> COMMIT
BEGIN >> SELECT pg_advisory_xact_lock_shared(9) >> SELECT add({n}) >> COMMIT

[PENDING_NOTIFICATION]
BEGIN >> NOTIFY unheard >> COMMIT

[TEMPORARY_OBJECT]
CREATE TEMP TABLE t (n int, v text) >> INSERT INTO t VALUES ({n}, 'temporary') >> DISCARD TEMP
BEGIN >> CREATE TEMP TABLE u ON COMMIT DROP AS SELECT {n} >> INSERT INTO t TABLE u >> COMMIT

[ADVISORY_LOCK]
SELECT pg_advisory_lock_shared(1) >> SELECT pg_advisory_unlock_shared(1)
BEGIN >> SELECT pg_advisory_lock_shared(2) >> ROLLBACK >> SELECT pg_advisory_unlock_shared(2)
SELECT lock_by_default() >> SELECT pg_advisory_unlock_shared(3)

[CURSOR]
DECLARE held CURSOR WITH HOLD FOR SELECT generate_series(1, 5) >> FETCH held >> FETCH held >> CLOSE held
BEGIN >> DECLARE held CURSOR WITH HOLD FOR SELECT by_default() >> COMMIT >> FETCH held >> CLOSE held

[SQL_PREPARED_STATEMENT]
PREPARE q AS SELECT by_default() >> EXECUTE q >> DEALLOCATE q
BEGIN >> PREPARE q AS SELECT {n} >> ROLLBACK >> EXECUTE q >> DEALLOCATE q

[LISTENER]
LISTEN jobs >> SELECT pg_listening_channels() ORDER BY 1 >> UNLISTEN *

[UNKNOWN_STATE]
SELECT set_by_default() >> SHOW lock_timeout
SELECT set_tenant('{n}') >> SELECT coalesce(current_setting('app.tenant', true), '') >> DISCARD ALL

[PROCESS_STATE]
SELECT setseed(0.5) >> \random >> DISCARD ALL >> \random

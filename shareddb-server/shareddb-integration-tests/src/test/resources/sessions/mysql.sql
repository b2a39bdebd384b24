-- The templates for each entry of StateKind. ScriptGenerator gives the format, and MySqlSessions the schema.

[COMMON]
SELECT 1
SELECT id, n FROM orders ORDER BY id
SELECT id, v FROM facts ORDER BY id
SELECT b FROM bumping
INSERT INTO facts VALUES ({n}, 'previous value for it')
INSERT INTO orders (id) VALUES (1)
UPDATE orders SET n = n + 1
BEGIN >> INSERT INTO facts VALUES ({n}, 'debit') >> UPDATE orders SET n = n + 1 >> COMMIT
BEGIN
COMMIT
ROLLBACK
\ping

[DATABASE]
SELECT DATABASE()
USE information_schema >> SELECT DATABASE() >> INSERT INTO {sandbox}.facts VALUES ({n}, DATABASE()) >> USE {sandbox}
\use information_schema >> SELECT DATABASE() FROM {sandbox}.orders >> \use {sandbox}
USE missing

[SYSTEM_VARIABLE]
SET time_zone = '+02:00'
SET time_zone = DEFAULT
SET group_concat_max_len = {n}
SET group_concat_max_len = @@group_concat_max_len + 1
SET group_concat_max_len = (SELECT SUM(n) + 10 FROM orders)
SET div_precision_increment = 50 + {n}
SET div_precision_increment = 2, default_week_format = 1 + 2
SET sql_mode = CONCAT(@@sql_mode, ',PIPES_AS_CONCAT')
SET sql_mode = ''
-- The logins of MariaDB Connector/J, MySQL Connector/J and Rails. PDO and mysql2 send no statement.
SET sql_mode = CONCAT(@@sql_mode, ',STRICT_TRANS_TABLES'), session_track_system_variables = CONCAT(@@global.session_track_system_variables, ',auto_increment_increment'), NAMES utf8mb4
SELECT @@session.auto_increment_increment, @@character_set_client, @@sql_mode >> SET character_set_results = NULL >> SET autocommit = 1
SET NAMES utf8mb4, @@SESSION.sql_mode = CONCAT(CONCAT(@@sql_mode, ',STRICT_ALL_TABLES'), ',NO_AUTO_VALUE_ON_ZERO'), @@SESSION.sql_auto_is_null = 0, @@SESSION.wait_timeout = 2147483
SET NAMES latin1
SET NAMES utf8mb4 COLLATE utf8mb4_bin
SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED
COMMIT >> SET SESSION TRANSACTION READ ONLY >> UPDATE orders SET n = n + 1 >> SET SESSION TRANSACTION READ WRITE
SET sql_select_limit = 0 >> SELECT id FROM orders >> SET sql_select_limit = DEFAULT
SET group_concat_max_len = {n}; SELECT missing
MariaDB: SET STATEMENT time_zone = '+05:00' FOR INSERT INTO facts VALUES ({n}, FROM_UNIXTIME(1))
SELECT @@time_zone, @@group_concat_max_len, @@collation_connection, @@sql_mode, 1 / 3
SELECT @@time_zone, @@group_concat_max_len, @@collation_connection, @@sql_mode, 1 / 3 FROM orders WHERE id = 1
INSERT INTO facts VALUES ({n}, CONCAT(@@time_zone, @@group_concat_max_len, @@div_precision_increment))
\reset

[PREPARED_STATEMENT]
\prepare SELECT id, n, 'a' || 'b' FROM orders ORDER BY id
\prepare UPDATE orders SET n = n + 1
\prepare SELECT ROW_COUNT()
\prepare SELECT LAST_INSERT_ID()
\prepare COMMIT
\execute
\execute
\execute

[TRANSACTION]
BEGIN >> UPDATE orders SET n = n + 1
START TRANSACTION WITH CONSISTENT SNAPSHOT
SET autocommit = 0
SET autocommit = 1
SAVEPOINT a
ROLLBACK TO a
ROLLBACK a
SELECT n FROM orders WHERE id = 1 FOR UPDATE
UPDATE orders SET n = n + 1; COMMIT
BEGIN; UPDATE orders SET n = n + 1
COMMIT AND CHAIN
START TRANSACTION READ ONLY
START TRANSACTION READ ONLY >> SELECT id, n FROM orders ORDER BY id >> SELECT COUNT(*) FROM facts >> COMMIT
START TRANSACTION READ ONLY >> SELECT id, n FROM orders ORDER BY id >> SAVEPOINT a >> COMMIT AND CHAIN
SET SESSION TRANSACTION READ ONLY >> SET autocommit = 0 >> SELECT id, n FROM orders ORDER BY id >> COMMIT >> SET autocommit = 1 >> SET SESSION TRANSACTION READ WRITE
SET autocommit = 0 >> SET SESSION TRANSACTION READ ONLY >> SELECT id, n FROM orders ORDER BY id >> SET SESSION TRANSACTION READ WRITE >> ROLLBACK
DROP TABLE IF EXISTS missing
COMMIT

[CURSOR]
\prepare SELECT id FROM orders ORDER BY id >> \open >> \fetch
\fetch

[LONG_DATA]
\prepare INSERT INTO facts VALUES ({n}, LENGTH(?)) >> \data 10 >> \data 20 >> \execute
BEGIN >> UPDATE orders SET n = n + 1 >> \prepare INSERT INTO facts VALUES ({n}, LENGTH(?)) >> \data 1100000 >> UPDATE orders SET n = n + 1 >> \execute >> COMMIT

[WARNINGS]
SELECT 1 + '{n}x'
SELECT id + '{n}x' FROM orders WHERE id = 1
SELECT missing FROM orders
SELECT EXTRACT(YEAR FROM '2020-01-01')
INSERT IGNORE INTO orders (id) VALUES (1)
INSERT IGNORE INTO orders (id) VALUES (2); DO 1
SHOW WARNINGS
SHOW WARNINGS
SHOW ERRORS
SHOW COUNT(*) WARNINGS
SELECT @@warning_count, @@error_count
DO 1; SHOW WARNINGS
MariaDB: EXECUTE IMMEDIATE 'SELECT @@warning_count'

[ROW_COUNT]
SELECT ROW_COUNT()
SELECT ROW_COUNT(), id FROM orders WHERE id = 1
UPDATE orders SET n = n + 1 >> SELECT ROW_COUNT()
UPDATE orders SET n = n + 1; SELECT ROW_COUNT()
INSERT INTO facts VALUES ({n}, ROW_COUNT())
MariaDB: EXECUTE IMMEDIATE 'SELECT ROW_COUNT()'
DO 1

[FOUND_ROWS]
SELECT SQL_CALC_FOUND_ROWS id FROM orders ORDER BY id LIMIT 1
SELECT id FROM orders ORDER BY id >> SELECT FOUND_ROWS()
SELECT FOUND_ROWS()
INSERT INTO facts VALUES ({n}, FOUND_ROWS())
INSERT INTO facts SELECT {n} + id, 'copy' FROM orders WHERE id < 3
USE {sandbox}; SELECT FOUND_ROWS()
CALL total()
INSERT INTO facts SELECT SQL_CALC_FOUND_ROWS {n}, 'counted' FROM orders LIMIT 1
SHOW TABLES LIKE 'l%'

[INSERT_ID]
INSERT INTO orders (id) VALUES ({n}), (NULL)
INSERT INTO orders (id) VALUES ({n}), (NULL), (1)
INSERT INTO orders (id) VALUES ({n})
INSERT INTO orders (name) VALUES ('a') ON DUPLICATE KEY UPDATE n = n + 1
UPDATE orders SET n = LAST_INSERT_ID(n + 1) WHERE id = 1
CALL add_order({n})
SELECT LAST_INSERT_ID()
SELECT @@identity
SELECT id FROM numbering
INSERT INTO facts VALUES ({n}, LAST_INSERT_ID())
INSERT INTO line (id) VALUES ({n})

[SEQUENCE_VALUE]
MariaDB: DO SETVAL(s, {n}), NEXTVAL(s)
MariaDB: SELECT LASTVAL(s)
MariaDB: INSERT INTO facts VALUES ({n}, PREVIOUS VALUE FOR s)

[LAST_GTID]
MariaDB: COMMIT >> INSERT INTO facts VALUES ({n}, 'logged'); COMMIT >> SELECT @@last_gtid <> ''

[USER_VARIABLE]
SET @kept = {n}
SELECT n INTO @kept FROM orders WHERE id = 1
GET DIAGNOSTICS @kept = NUMBER
SELECT CAST(@kept AS SIGNED)
INSERT INTO facts VALUES ({n}, @kept)

[TEMPORARY_TABLE]
CREATE TEMPORARY TABLE facts (id INT PRIMARY KEY, v VARCHAR(30))
CREATE TEMPORARY TABLE facts (id INT PRIMARY KEY, v VARCHAR(30)); SELECT missing
DROP TEMPORARY TABLE facts
SELECT COUNT(*) FROM facts

[TABLE_LOCK]
LOCK TABLES facts WRITE
LOCK TABLES missing READ
UNLOCK TABLES

[NAMED_LOCK]
SELECT GET_LOCK('{session}', 9)
SELECT GET_LOCK(CONCAT('{session}'), 9)
SELECT RELEASE_LOCK('{session}')
SELECT RELEASE_ALL_LOCKS()

[SESSION_STATUS]
FLUSH LOCAL STATUS

[SQL_STATEMENT]
PREPARE p FROM 'UPDATE orders SET n = n + 1'
PREPARE p FROM 'SELECT LAST_INSERT_ID()'
PREPARE p FROM 'SELECT ROW_COUNT()'
EXECUTE p
DEALLOCATE PREPARE p

[NEXT_TRANSACTION]
SET TRANSACTION READ ONLY
COMMIT; SET TRANSACTION READ ONLY
START TRANSACTION READ ONLY >> UPDATE orders SET n = n + 1 >> COMMIT

[SETTING]
SET timestamp = {n}
SET timestamp = DEFAULT
SELECT YEAR(NOW()) = 1970 FROM orders WHERE id = 1
SET last_insert_id = {n} >> SELECT LAST_INSERT_ID()
SET ROLE NONE
SET sql_auto_is_null = 1 >> INSERT INTO orders (id) VALUES ({n}), (NULL) >> SELECT COUNT(*) FROM orders WHERE id IS NULL

[ROUTINE]
SELECT remember({n})
INSERT INTO facts VALUES ({n}, remember({n}))
CALL run('SET group_concat_max_len = {n}')
CALL run('SELECT {n} INTO @kept')
CALL run('SELECT LAST_INSERT_ID()')
CALL fail()
SELECT CAST(@kept AS SIGNED), @@group_concat_max_len
SELECT @@lock_wait_timeout FROM orders

[LONG_STATEMENT]
INSERT INTO facts VALUES ({n}, @kept := LENGTH('{megabyte}')) >> SELECT CAST(@kept AS SIGNED) >> DO 1 >> SELECT CAST(@kept AS SIGNED)
INSERT INTO line (id) VALUES ({n}) /* {megabyte} */ >> SELECT id, order_id FROM line ORDER BY id >> DO 1 >> DO 2

[PROTOCOL_OPTION]
\option 1 >> DO 1; DO 2 >> \option 0

[UNKNOWN_STATEMENT]
HANDLER orders OPEN >> HANDLER orders READ `PRIMARY` FIRST >> HANDLER orders READ `PRIMARY` NEXT >> HANDLER orders CLOSE
XA START '{session}' >> UPDATE orders SET n = n + 1 >> XA END '{session}' >> XA COMMIT '{session}' ONE PHASE

-- The awkward database of MariaDB and MySQL. MySqlDatabase describes the format, and MySqlCopies adds the obstacles.
-- A restore creates "shop" again, and patches the rows of "kept".
CREATE DATABASE shop COLLATE latin1_german1_ci /*M! COMMENT 'it''s a shop' */;
CREATE DATABASE kept COLLATE utf8mb4_general_ci;
CREATE DATABASE `odd ``näme` COLLATE cp1250_czech_cs;
CREATE USER clerk IDENTIFIED BY 'clerk''s password' WITH MAX_USER_CONNECTIONS 5;
USE shop;

-- Types and their extremes
SET sql_mode = 'NO_AUTO_VALUE_ON_ZERO,ALLOW_INVALID_DATES', time_zone = '+00:00';
CREATE TABLE numbers (id INT AUTO_INCREMENT PRIMARY KEY, t TINYINT, tu TINYINT UNSIGNED, s SMALLINT, m MEDIUMINT,
    z INT(6) ZEROFILL, b BIGINT, bu BIGINT UNSIGNED, d DECIMAL(65,30), f FLOAT, g DOUBLE, bits BIT(64), y YEAR);
INSERT INTO numbers VALUES
    (0, -128, 255, -32768, -8388608, 42, -9223372036854775808, 18446744073709551615,
        -12345678901234567890123456789012345.123456789012345678901234567890, 0.1, 0.1, ~0, 2155),
    (1, 127, 0, 32767, 8388607, 4294967295, 9223372036854775807, 0, 1e-30, 3.4028234e38, 1.7976931348623157e308, 1, 0);
INSERT INTO numbers (id, f, g) VALUES (2, 1.1754944e-38, 5e-324), (3, -0.33333334, 0.30000000000000004),
    (4, 16777217, 2.2250738585072014e-308), (5, 1.2345678, 9007199254740993), (99, NULL, NULL);
DELETE FROM numbers WHERE id = 99;
CREATE TABLE times (id INT PRIMARY KEY, d DATE, t TIME(6), dt DATETIME(6), ts TIMESTAMP(6) NULL,
    changed TIMESTAMP NOT NULL DEFAULT CURRENT_TIMESTAMP ON UPDATE CURRENT_TIMESTAMP);
INSERT INTO times VALUES (1, '0000-00-00', '-838:59:59', '0000-00-00', '1970-01-01 00:00:01.000001', '0000-00-00'),
    (2, '9999-12-31', '838:59:59', '9999-12-31 23:59:59.999999', '2038-01-19 03:14:07.999999', '2026-03-29 01:30'),
    (3, '2026-00-00', '-00:00:00.5', '2026-02-00 10:00', NULL, '2026-10-25 02:30'),
    (4, '2026-02-31', NULL, '2026-04-31 10:00', NULL, '2001-01-01');
CREATE TABLE texts (id INT PRIMARY KEY, c CHAR(10), v VARCHAR(99) CHARSET utf8mb4, l VARCHAR(50) CHARSET latin1,
    u2 VARCHAR(20) CHARSET ucs2, u16 TEXT CHARSET utf16, u32 TINYTEXT CHARSET utf32, sj TEXT CHARSET sjis,
    gb MEDIUMTEXT CHARSET gbk, b5 TEXT CHARSET big5, cp CHAR(3) CHARSET cp1250, b BINARY(16), vb VARBINARY(99),
    bl LONGBLOB, e ENUM('2', '1', 'ö', '') CHARSET utf8mb4, s SET('a', 'b', 'c d'), j JSON, tx LONGTEXT);
INSERT INTO texts VALUES (1, 'abc  ', '😀 '' \\ "x" \0 \r\n\t\\N ', X'E4818D', 'ß', '😀', '😀', '表予', '表予', '功', X'81B3',
        X'FF00C3285C27A0A1F0288CBC80FE0000', X'FF00FE5C27', X'00FF275C0A0D1A', '2', 'a,c d',
        '{"k": [1, null, "ü", 1.5, 1e300, 18446744073709551615]}', REPEAT('long ', 60000)),
    (2, '', '', '', '', '', '', '', '', '', '', '', '', '', '', '', 'null', 'NULL');
INSERT INTO texts (id, e) VALUES (3, NULL), (4, 'no such label');
CREATE TABLE moods (e ENUM('a''?)', '😀', '😁') NOT NULL DEFAULT '😁', s SET('a', '😀') CHARSET utf16 DEFAULT 'a,😀',
    v VARCHAR(9) NOT NULL DEFAULT 'it''s 😀?', c CHAR(1) CHARSET cp1250 DEFAULT X'81',
    f FLOAT NOT NULL DEFAULT 1.2345678, n CHAR(1) COMMENT ' DEFAULT ''?'' ') COLLATE utf8mb4_bin;
INSERT INTO moods (e) VALUES (1), (2), (3), (3);
CREATE VIEW defaults AS SELECT HEX(DEFAULT(e)) e, HEX(DEFAULT(s)) s, HEX(DEFAULT(v)) v, DEFAULT(f) + 0e0 f FROM moods;
CREATE TABLE kept.numbers LIKE numbers;
CREATE TABLE kept.times LIKE times;
CREATE TABLE kept.texts LIKE texts;
CREATE TABLE kept.moods LIKE moods;
INSERT INTO kept.numbers SELECT * FROM numbers;
INSERT INTO kept.times SELECT * FROM times;
INSERT INTO kept.texts SELECT * FROM texts;
INSERT INTO kept.moods SELECT * FROM moods;
mariadb: CREATE TABLE labels (id INT PRIMARY KEY, e ENUM('it''s', X'FF41', X'FE', '?') DEFAULT X'FE',
    s SET('a', X'FF', X'F09F9880'), t ENUM('why?') CHARSET latin1) CHARSET binary;
mariadb: INSERT INTO labels VALUES (1, 2, 7, 1), (2, DEFAULT, 2, 1), (3, 4, 1, 1);
mariadb: CREATE TABLE addresses (id UUID PRIMARY KEY DEFAULT UUID(), a4 INET4, a6 INET6, packed TEXT COMPRESSED);
mariadb: INSERT INTO addresses VALUES ('ffffffff-ffff-ffff-ffff-ffffffffffff', NULL, '::', ''),
    ('123e4567-e89b-12d3-a456-426655440000', '192.0.2.1', '2001:db8::ff00:42:8329', REPEAT('é', 200));
CREATE TABLE places (id BINARY(16) PRIMARY KEY, g GEOMETRY, p POINT NOT NULL, SPATIAL INDEX (p));
INSERT INTO places VALUES (X'FF00C3285C27', ST_GeomFromText('POLYGON((0 0,1 0,1 1,0 0))', 4326), POINT(1.5, -2));
SET time_zone = '+05:45';
CREATE TABLE zoned (id INT PRIMARY KEY, at TIMESTAMP NOT NULL DEFAULT '2001-01-01', never DATE DEFAULT '0000-00-00');
INSERT INTO zoned (id) VALUES (1);

-- client UTF-8
-- Generated columns, keys and partitions
USE shop;
CREATE TABLE computed (id INT PRIMARY KEY, a INT INVISIBLE DEFAULT 7, v INT AS (a + 1) VIRTUAL,
    `odd ``col` VARCHAR(20) DEFAULT (CONCAT('x', 'y')), at TIMESTAMP NULL, whole INT AS (a / 4) STORED,
    third DECIMAL(5,2) AS (a / 3) STORED, near FLOAT AS (a / 7) STORED,
    day DATE AS (DATE(at)) STORED /*M! COMMENT 'recompute in copies' */,
    label CHAR(40) AS (CONCAT(`odd ``col`, ') STORED é ')) STORED,
    CONSTRAINT positive CHECK (a > 0), INDEX (v DESC), FULLTEXT (`odd ``col`));
INSERT INTO computed (id, a, at) VALUES (0, 5, '2024-05-01 12:00'), (2, 6, NULL);
CREATE TABLE only_computed (a INT AS (1) VIRTUAL, b INT AS (2) STORED);
INSERT INTO only_computed VALUES (), (), ();
CREATE TABLE parent (id INT PRIMARY KEY, favourite INT);
CREATE TABLE child (id INT PRIMARY KEY, parent INT, FOREIGN KEY (parent) REFERENCES parent (id) ON DELETE CASCADE);
ALTER TABLE parent ADD CONSTRAINT to_child FOREIGN KEY (favourite) REFERENCES child (id);
SET foreign_key_checks = 0;
INSERT INTO parent VALUES (1, 1);
INSERT INTO child VALUES (1, 1), (2, 404);
CREATE TABLE parts (id INT, region VARCHAR(10), PRIMARY KEY (id, region))
    PARTITION BY LIST COLUMNS (region) (PARTITION n VALUES IN ('north'), PARTITION s VALUES IN ('süd'));
INSERT INTO parts VALUES (1, 'north'), (2, 'süd');
mariadb: CREATE SEQUENCE tickets START WITH 1000 INCREMENT BY 5 CACHE 10;
mariadb: CREATE TABLE ticketed (id BIGINT PRIMARY KEY DEFAULT (NEXTVAL(tickets)));
mariadb: INSERT INTO ticketed VALUES (), ();
CREATE TABLE `odd ``näme`.`tä ble` (`cö l` INT PRIMARY KEY COMMENT 'ünï') COMMENT 'it''s';
INSERT INTO `odd ``näme`.`tä ble` VALUES (1);

-- Stored programs with unusual settings
CREATE FUNCTION kept.twice(n INT) RETURNS INT DETERMINISTIC RETURN n * 2;
CREATE VIEW z_last AS SELECT 1 AS x;
CREATE VIEW a_first AS SELECT x, kept.twice(x) AS y, 'ünï' AS z FROM z_last;
CREATE DEFINER = clerk SQL SECURITY INVOKER VIEW checked AS SELECT id FROM numbers WITH CHECK OPTION;
CREATE TRIGGER a_second BEFORE INSERT ON parts FOR EACH ROW SET NEW.id = NEW.id + 1;
CREATE DEFINER = clerk TRIGGER b_first BEFORE INSERT ON parts FOR EACH ROW PRECEDES a_second SET @s = 'ü';
SET sql_mode = 'ANSI_QUOTES,PIPES_AS_CONCAT,NO_BACKSLASH_ESCAPES', time_zone = '-03:30',
    collation_connection = utf8mb4_bin;
CREATE PROCEDURE quoted(IN "n" INT) COMMENT 'ünï' BEGIN SELECT "n" || 'a\b;'; SELECT 'a' = 'A'; END;
CREATE DEFINER = clerk EVENT compares ON SCHEDULE EVERY 1 DAY STARTS '2037-01-01 03:00' COMMENT 'ü'
    DO SELECT "id" || ('a' = 'A') FROM "numbers";
CREATE EVENT sleeping ON SCHEDULE EVERY '1:30' HOUR_MINUTE STARTS '2020-01-01' DISABLE DO DO 1;
CREATE EVENT `ônce表` ON SCHEDULE AT '2037-06-01' ON COMPLETION PRESERVE DO DO 1;
mariadb: SET sql_mode = ORACLE;
mariadb: CREATE PACKAGE tools AS FUNCTION one RETURN INT; END;
mariadb: CREATE PACKAGE BODY tools AS FUNCTION one RETURN INT AS BEGIN RETURN 1; END; END;

-- client Cp1252
USE shop;
CREATE FUNCTION f_latin1() RETURNS TEXT DETERMINISTIC RETURN HEX('é€Ã¼');
CREATE VIEW v_latin1 AS SELECT HEX('é€Ã¼') AS `é`, f_latin1() AS f;
CREATE EVENT `café` ON SCHEDULE EVERY 1 DAY STARTS '2037-01-01' COMMENT 'thé' DO SET @word = 'café';
-- A MySQL cluster refuses this name, which its binlog would have in the wrong character set.
mariadb: CREATE PROCEDURE `crème`(n INT) SELECT 'brûlée';
-- client Cp1250
USE shop;
CREATE TRIGGER mark BEFORE UPDATE ON texts FOR EACH ROW SET NEW.v = 'łódź';
CREATE PROCEDURE greet() SELECT 'łódź';
CREATE VIEW town AS SELECT 'łódź' AS name;
-- client MacRoman
USE shop;
CREATE FUNCTION f_macroman() RETURNS TEXT DETERMINISTIC RETURN HEX('è');
CREATE VIEW v_macroman AS SELECT HEX('è') AS `è`, f_macroman() AS f;
-- client SJIS
-- The second byte of each of these characters is a backslash.
USE shop;
CREATE FUNCTION f_sjis() RETURNS TEXT DETERMINISTIC RETURN HEX('予表');
CREATE VIEW v_sjis AS SELECT HEX('予表') AS `予表`, f_sjis() AS f;
CREATE EVENT `予表` ON SCHEDULE EVERY 1 DAY STARTS '2037-01-01' DO SET @word = '予表';
-- client UTF-8
-- This client claims latin1 and sends UTF-8, including the bytes 81 and 9D that Windows leaves undefined.
USE shop;
SET NAMES latin1;
CREATE FUNCTION f_mislabeled() RETURNS TEXT DETERMINISTIC RETURN HEX('Á”ü');
CREATE VIEW v_mislabeled AS SELECT HEX('Á”ü') AS `Á”ü`, f_mislabeled() AS f;

-- client UTF-8
-- Accounts
CREATE ROLE reader;
GRANT SELECT ON shop.* TO reader;
GRANT reader TO clerk;
mariadb: SET DEFAULT ROLE reader FOR clerk;
mysql: SET DEFAULT ROLE reader TO clerk;
GRANT INSERT (id), UPDATE ON shop.numbers TO clerk;
GRANT EXECUTE ON FUNCTION kept.twice TO clerk;
GRANT CREATE TEMPORARY TABLES ON `odd ``näme`.* TO clerk WITH GRANT OPTION;
CREATE USER 'josé'@'10.%' IDENTIFIED BY 'x' REQUIRE SUBJECT '/CN=x' PASSWORD EXPIRE INTERVAL 90 DAY ACCOUNT LOCK;

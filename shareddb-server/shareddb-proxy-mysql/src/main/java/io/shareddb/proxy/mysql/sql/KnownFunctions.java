package io.shareddb.proxy.mysql.sql;

import java.util.Arrays;
import java.util.Set;

/**
 * The words that may precede a parenthesis in a read without causing side effects: keywords, types and built-in
 * functions. A statement with any other such word is routed to the leader, which is slower but correct.
 */
public final class KnownFunctions {
    private static final Set<String> NAMES =
            Set.copyOf(Arrays.asList(("SELECT FROM WHERE AND OR NOT XOR IN ON USING EXISTS ANY ALL SOME "
                            + "UNION EXCEPT INTERSECT MINUS JOIN STRAIGHT_JOIN VALUES VALUE OVER PARTITION BY"
                            + " HAVING WHEN THEN ELSE "
                            + "BETWEEN LIKE REGEXP RLIKE DIV MOD IS AS DISTINCT LIMIT OFFSET INDEX KEY INTERVAL"
                            + " CASE ROW ROWS "
                            + "LATERAL WITHIN WINDOW LEFT RIGHT BINARY COLLATE RETURN GROUP ORDER LIMIT WITH"
                            + " ROLLUP AGAINST MATCH "
                            + "SOUNDS MEMBER OF FILTER NO_INDEX JOIN_ORDER MAX_EXECUTION_TIME "
                            // types, for CAST and columns of JSON_TABLE
                            + "CHAR VARCHAR NCHAR DECIMAL DEC NUMERIC FIXED INT INTEGER BIGINT SMALLINT TINYINT"
                            + " FLOAT DOUBLE DATETIME "
                            + "DATE TIME TIMESTAMP YEAR VARBINARY SIGNED UNSIGNED COLUMNS PATH NESTED "
                            // aggregates and windows
                            + "COUNT SUM MIN MAX AVG STD STDDEV STDDEV_POP STDDEV_SAMP VARIANCE VAR_POP"
                            + " VAR_SAMP BIT_AND BIT_OR "
                            + "BIT_XOR GROUP_CONCAT JSON_ARRAYAGG JSON_OBJECTAGG ROW_NUMBER RANK DENSE_RANK"
                            + " PERCENT_RANK CUME_DIST "
                            + "NTILE LAG LEAD FIRST_VALUE LAST_VALUE NTH_VALUE MEDIAN PERCENTILE_CONT"
                            + " PERCENTILE_DISC ANY_VALUE "
                            + "GROUPING "
                            // control and comparison
                            + "IF IFNULL NULLIF COALESCE GREATEST LEAST ISNULL STRCMP NVL NVL2 DECODE CAST"
                            + " CONVERT DEFAULT "
                            // strings
                            + "ASCII BIN BIT_LENGTH CHAR_LENGTH CHARACTER_LENGTH CHR CONCAT CONCAT_WS ELT"
                            + " EXPORT_SET EXTRACTVALUE "
                            + "FIELD FIND_IN_SET FORMAT FORMAT_BYTES FROM_BASE64 HEX INSERT INSTR LCASE LENGTH"
                            + " LENGTHB LOCATE LOWER "
                            + "LPAD LTRIM MAKE_SET MID NATURAL_SORT_KEY OCT OCTET_LENGTH ORD POSITION QUOTE"
                            + " REGEXP_INSTR "
                            + "REGEXP_LIKE REGEXP_REPLACE REGEXP_SUBSTR REPEAT REPLACE REVERSE RPAD RTRIM"
                            + " SFORMAT SOUNDEX SPACE "
                            + "SUBSTR SUBSTRING SUBSTRING_INDEX TO_BASE64 TO_CHAR TRIM UCASE UNHEX UPDATEXML"
                            + " UPPER WEIGHT_STRING "
                            // numbers
                            + "ABS ACOS ASIN ATAN ATAN2 CEIL CEILING CONV COS COT CRC32 CRC32C DEGREES EXP"
                            + " FLOOR LN LOG LOG10 LOG2 "
                            + "PI POW POWER RADIANS RAND ROUND SIGN SIN SQRT TAN TRUNCATE "
                            // dates
                            + "ADDDATE ADDTIME ADD_MONTHS CONVERT_TZ CURDATE CURRENT_DATE CURRENT_TIME"
                            + " CURRENT_TIMESTAMP CURTIME "
                            + "DATEDIFF DATE_ADD DATE_FORMAT DATE_SUB DAY DAYNAME DAYOFMONTH DAYOFWEEK"
                            + " DAYOFYEAR EXTRACT FROM_DAYS "
                            + "FROM_UNIXTIME GET_FORMAT HOUR LAST_DAY LOCALTIME LOCALTIMESTAMP MAKEDATE"
                            + " MAKETIME MICROSECOND MINUTE "
                            + "MONTH MONTHNAME NOW PERIOD_ADD PERIOD_DIFF QUARTER SECOND SEC_TO_TIME"
                            + " STR_TO_DATE SUBDATE SUBTIME "
                            + "SYSDATE TIMEDIFF TIMESTAMPADD TIMESTAMPDIFF TIME_FORMAT TIME_TO_SEC TO_DAYS TO_SECONDS "
                            + "UNIX_TIMESTAMP UTC_DATE UTC_TIME UTC_TIMESTAMP WEEK WEEKDAY WEEKOFYEAR YEARWEEK "
                            // JSON
                            + "JSON_ARRAY JSON_ARRAY_APPEND JSON_ARRAY_INSERT JSON_COMPACT JSON_CONTAINS"
                            + " JSON_CONTAINS_PATH "
                            + "JSON_DEPTH JSON_DETAILED JSON_EQUALS JSON_EXISTS JSON_EXTRACT JSON_INSERT"
                            + " JSON_KEYS JSON_LENGTH "
                            + "JSON_LOOSE JSON_MERGE JSON_MERGE_PATCH JSON_MERGE_PRESERVE JSON_NORMALIZE"
                            + " JSON_OBJECT JSON_OVERLAPS "
                            + "JSON_PRETTY JSON_QUERY JSON_QUOTE JSON_REMOVE JSON_REPLACE JSON_SEARCH JSON_SET"
                            + " JSON_TABLE JSON_TYPE "
                            + "JSON_UNQUOTE JSON_VALID JSON_VALUE "
                            // hashes, networks, ids, the session
                            + "MD5 SHA SHA1 SHA2 AES_DECRYPT AES_ENCRYPT COMPRESS UNCOMPRESS"
                            + " UNCOMPRESSED_LENGTH RANDOM_BYTES "
                            + "INET_ATON INET_NTOA INET6_ATON INET6_NTOA IS_IPV4 IS_IPV6 UUID SYS_GUID"
                            + " UUID_TO_BIN BIN_TO_UUID "
                            + "IS_UUID CHARSET COERCIBILITY COLLATION DATABASE SCHEMA USER CURRENT_USER"
                            + " SESSION_USER SYSTEM_USER "
                            + "CURRENT_ROLE VERSION GET_LOCK RELEASE_LOCK RELEASE_ALL_LOCKS IS_FREE_LOCK IS_USED_LOCK "
                            + "MYSQL_QUERY_ATTRIBUTE_STRING SLEEP BENCHMARK FOUND_ROWS ROW_COUNT LAST_INSERT_ID"
                            + " CONNECTION_ID "
                            // geometry
                            + "POINT LINESTRING POLYGON MULTIPOINT MULTILINESTRING MULTIPOLYGON"
                            + " GEOMETRYCOLLECTION ST_ASTEXT "
                            + "ST_ASWKT ST_ASBINARY ST_ASWKB ST_ASGEOJSON ST_GEOMFROMTEXT ST_GEOMFROMWKB"
                            + " ST_GEOMFROMGEOJSON "
                            + "ST_POINTFROMTEXT ST_X ST_Y ST_AREA ST_LENGTH ST_DISTANCE ST_DISTANCE_SPHERE"
                            + " ST_CONTAINS ST_WITHIN "
                            + "ST_INTERSECTS ST_EQUALS ST_TOUCHES ST_CROSSES ST_OVERLAPS ST_DISJOINT ST_BUFFER"
                            + " ST_CENTROID "
                            + "ST_ENVELOPE ST_SRID ST_NUMPOINTS ST_POINTN ST_STARTPOINT ST_ENDPOINT ASTEXT"
                            + " GEOMFROMTEXT "
                            + "MBRCONTAINS MBRWITHIN MBRINTERSECTS X Y")
                    .split(" ")));

    private KnownFunctions() {}

    /** Returns whether {@code word}, which must be in upper case, is known to have no side effects. */
    public static boolean contains(String word) {
        return NAMES.contains(word);
    }
}

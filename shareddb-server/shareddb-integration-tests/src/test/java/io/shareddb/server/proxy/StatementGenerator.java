package io.shareddb.server.proxy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.shareddb.protocol.packet.ColumnType;
import io.shareddb.protocol.wire.Bytes;
import io.shareddb.protocol.wire.Fields;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * Generates random statements, some of them invalid, for one table with all column types. The same seed produces the
 * same statements. Not thread-safe.
 */
final class StatementGenerator {
    private static final int STATEMENTS = 1_000;
    private static final int ROWS = 60;
    private static final String[] COLUMNS = {
        "id", "i", "u", "d", "f", "s", "c", "b", "dt", "da", "t", "y", "e", "st", "j", "bi"
    };
    private static final String[] TEXTS = {
        "",
        "a",
        "A",
        "abc",
        "ABC def",
        "10",
        "-7.5e3",
        "ü€ ß",
        "it''s",
        "\\\\x",
        "%a_",
        "2024-02-29",
        "23:59:59.5",
        "[1, 2]",
        "{\"a\": 1}"
    };
    private static final String[] UNARY_FUNCTIONS = {
        "ABS",
        "CEIL",
        "FLOOR",
        "SIGN",
        "SQRT",
        "HEX",
        "LENGTH",
        "CHAR_LENGTH",
        "UPPER",
        "LOWER",
        "REVERSE",
        "TRIM",
        "ASCII",
        "BIN",
        "CRC32",
        "MD5",
        "SHA1",
        "DATE",
        "TIME",
        "YEAR",
        "MONTH",
        "DAYOFWEEK",
        "TO_DAYS",
        "LAST_DAY",
        "ISNULL",
        "QUOTE",
        "SOUNDEX",
        "JSON_VALID",
        "JSON_TYPE",
        "JSON_LENGTH",
        "TO_BASE64",
        "BIT_COUNT",
        "INET_ATON",
        "EXP",
        "LN",
        "SEC_TO_TIME",
        "UNHEX",
        "OCT"
    };
    private static final String[] BINARY_FUNCTIONS = {
        "CONCAT",
        "IFNULL",
        "NULLIF",
        "GREATEST",
        "LEAST",
        "ROUND",
        "TRUNCATE",
        "LEFT",
        "RIGHT",
        "REPEAT",
        "INSTR",
        "MOD",
        "POW",
        "STRCMP",
        "FIND_IN_SET",
        "DATEDIFF",
        "TIMEDIFF",
        "ADDTIME",
        "FORMAT",
        "COALESCE",
        "DATE_FORMAT",
        "PERIOD_ADD",
        "JSON_EXTRACT"
    };
    private static final String[] TERNARY_FUNCTIONS = {
        "IF", "SUBSTRING", "REPLACE", "LPAD", "RPAD", "CONCAT_WS", "MAKEDATE", "ELT", "CONV", "FIELD"
    };
    private static final String[] OPERATORS = {
        "+", "-", "*", "/", "DIV", "%", "=", "<", ">=", "<>", "<=>", "AND", "OR", "XOR", "|", "&", "LIKE"
    };
    private static final String[] CASTS = {
        "SIGNED", "UNSIGNED", "CHAR", "DECIMAL(10, 2)", "DATETIME", "DATE", "TIME", "BINARY(3)"
    };
    private static final String[] AGGREGATES = {
        "COUNT", "SUM", "MIN", "MAX", "AVG", "STDDEV", "BIT_OR", "COUNT(DISTINCT "
    };

    private final Random random;
    private final boolean prepared;
    private final List<Parameter> boundParameters = new ArrayList<>();

    /** The value bound to a placeholder. */
    private record Parameter(int type, boolean unsigned, Bytes value) {}

    StatementGenerator(long seed, boolean prepared) {
        this.random = new Random(seed);
        this.prepared = prepared;
    }

    Corpus corpus() {
        List<ResponseRecorder.SqlRequest> statements = new ArrayList<>();
        statements.add(new ResponseRecorder.SqlRequest(
                "CREATE TABLE g (id INT PRIMARY KEY AUTO_INCREMENT, i INT, u BIGINT UNSIGNED, d DECIMAL(12, 3),"
                        + " f DOUBLE,"
                        + " s VARCHAR(60) CHARACTER SET utf8mb4, c CHAR(10) CHARACTER SET latin1, b BLOB, dt"
                        + " DATETIME(3), da DATE, t TIME(2),"
                        + " y YEAR, e ENUM('a', 'b', 'c'), st SET('x', 'y', 'z'), j JSON, bi BIT(10), KEY (i),"
                        + " KEY (s))",
                null));
        StringBuilder rows = new StringBuilder("INSERT INTO g VALUES ");
        for (int i = 0; i < ROWS; i++) {
            rows.append(i == 0 ? "" : ", ").append(row());
        }
        statements.add(new ResponseRecorder.SqlRequest(rows.toString(), null));
        while (statements.size() < STATEMENTS) {
            boundParameters.clear();
            String sql = statement();
            statements.add(new ResponseRecorder.SqlRequest(sql, boundParameters.isEmpty() ? null : encodeParameters()));
        }
        return new Corpus("generated", false, statements);
    }

    private String row() {
        int n = random.nextInt(1000);
        String text = "'" + pick(TEXTS) + "'";
        return random.nextInt(8) == 0
                ? "(NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL)"
                : "(NULL, " + (n - 500) + ", " + n + "00000000000, " + n + ".125, " + n + "e-3, " + text + ", 'c" + n
                        + "', 0x00ff"
                        + Integer.toHexString(16 + n % 200) + ", '2024-0" + (1 + n % 9) + "-1" + n % 9
                        + " 10:11:12.345', '2023-1" + n % 3
                        + "-05', '" + (n % 80) + ":01:02.5', " + (1970 + n % 80) + ", '" + "abc".charAt(n % 3) + "', '"
                        + (n % 2 == 0 ? "x,z" : "y") + "', '{\"k\": " + n + "}', b'" + Integer.toBinaryString(n) + "')";
    }

    private String statement() {
        int kind = random.nextInt(100);
        if (kind < 42) {
            String selectList = expression(3, false);
            for (int i = random.nextInt(3); i > 0; i--) {
                selectList += ", " + expression(2, false);
            }
            return "SELECT " + selectList;
        } else if (kind < 68) {
            return "SELECT id, " + expression(2, true) + ", " + pick(COLUMNS) + " FROM g WHERE " + expression(2, true)
                    + " ORDER BY id LIMIT " + (1 + random.nextInt(9));
        } else if (kind < 76) {
            String call = pick(AGGREGATES);
            return "SELECT e, " + (call.endsWith(" ") ? call : call + "(") + pick(COLUMNS)
                    + ") AS a FROM g GROUP BY e HAVING a IS NOT NULL ORDER BY e";
        } else if (kind < 80) {
            return "SELECT a.id, b." + pick(COLUMNS) + " FROM g a LEFT JOIN g b ON a.i = b.i + " + literal()
                    + " WHERE a.id < 9 ORDER BY a.id, b.id";
        } else if (kind < 84) {
            return "SELECT id, SUM(i) OVER (PARTITION BY e ORDER BY id) FROM g WHERE id > " + literal()
                    + " ORDER BY id LIMIT 20";
        } else if (kind < 88) {
            return "UPDATE g SET " + pick(COLUMNS) + " = " + expression(2, true) + " WHERE id = "
                    + (1 + random.nextInt(ROWS));
        } else if (kind < 90) {
            return "INSERT INTO g (i, s, f) VALUES (" + expression(1, false) + ", " + literal() + ", " + literal()
                    + ")";
        } else if (kind < 91) {
            return "DELETE FROM g WHERE id = " + (10 + random.nextInt(ROWS)) + " AND " + expression(1, true);
        } else if (kind < 94) {
            return pick(
                    "SHOW COLUMNS FROM g",
                    "SHOW INDEX FROM g WHERE Key_name = 'PRIMARY' AND 0",
                    "SHOW TABLES",
                    "SELECT DATABASE(), LAST_INSERT_ID() * 0",
                    "SELECT ROW_COUNT()",
                    "SELECT FOUND_ROWS()",
                    "SELECT @@warning_count");
        } else if (kind < 96) {
            return pick(
                    "SET sql_mode = 'STRICT_TRANS_TABLES'",
                    "SET sql_mode = ''",
                    "SET div_precision_increment = 6",
                    "SET time_zone = '+01:00'",
                    "SET sql_mode = CONCAT(@@sql_mode, ',NO_ZERO_DATE')",
                    "SET group_concat_max_len = 100");
        }
        // A valid prefix lacks the ORDER BY, so it must not return several rows.
        String validSql = "SELECT " + expression(2, true) + " FROM (SELECT * FROM g WHERE id = 1) one ORDER BY 1";
        int cutOffset = 7 + random.nextInt(validSql.length() - 7);
        boundParameters.clear();
        return validSql.replace("?", "7").substring(0, cutOffset); // The truncated statement is usually invalid.
    }

    private String expression(int depth, boolean allowColumns) {
        int kind = depth == 0 ? random.nextInt(2) : random.nextInt(12);
        return switch (kind) {
            case 0 -> literal();
            case 1 -> allowColumns ? pick(COLUMNS) : literal();
            case 2, 3 -> pick(UNARY_FUNCTIONS) + "(" + expression(depth - 1, allowColumns) + ")";
            case 4, 5 ->
                binaryCall(
                        pick(BINARY_FUNCTIONS),
                        expression(depth - 1, allowColumns),
                        expression(depth - 1, allowColumns));
            case 6 ->
                pick(TERNARY_FUNCTIONS) + "(" + expression(depth - 1, allowColumns) + ", "
                        + expression(depth - 1, allowColumns) + ", " + expression(depth - 1, allowColumns) + ")";
            case 7 -> "CAST(" + expression(depth - 1, allowColumns) + " AS " + pick(CASTS) + ")";
            case 8 ->
                "CASE WHEN " + expression(depth - 1, allowColumns) + " THEN " + expression(depth - 1, allowColumns)
                        + " ELSE " + expression(depth - 1, allowColumns) + " END";
            case 9 -> expression(depth - 1, allowColumns) + " IS NULL";
            default ->
                "(" + expression(depth - 1, allowColumns) + " " + pick(OPERATORS) + " "
                        + expression(depth - 1, allowColumns) + ")";
        };
    }

    /** Limits the count of {@code REPEAT}, because MariaDB repeats an empty string up to 2^31 times for each row. */
    private static String binaryCall(String function, String first, String second) {
        return function + "(" + first + ", " + (function.equals("REPEAT") ? "MOD(" + second + ", 10000)" : second)
                + ")";
    }

    private String literal() {
        int kind = random.nextInt(9);
        int number = random.nextInt(200) - 100;
        boolean usePlaceholder = prepared && random.nextBoolean();
        if (usePlaceholder) {
            boundParameters.add(parameter(kind, number));
            return "?";
        }
        return switch (kind) {
            case 0, 1 -> String.valueOf(number);
            case 2 -> number + "." + random.nextInt(1000);
            case 3 -> number + "e" + random.nextInt(5);
            case 4 -> "NULL";
            case 5 -> "DATE '2024-02-2" + random.nextInt(10) + "'";
            case 6 -> "0x41" + (10 + random.nextInt(80));
            default -> "'" + pick(TEXTS) + "'";
        };
    }

    private Parameter parameter(int kind, int number) {
        ByteBuf value = Unpooled.buffer();
        return switch (kind) {
            case 0, 1 -> {
                value.writeLongLE(number);
                yield new Parameter(ColumnType.LONGLONG, false, Bytes.of(value));
            }
            case 2 -> {
                value.writeIntLE(Math.abs(number));
                yield new Parameter(ColumnType.LONG, true, Bytes.of(value));
            }
            case 3 -> {
                value.writeDoubleLE(number / 8.0);
                yield new Parameter(ColumnType.DOUBLE, false, Bytes.of(value));
            }
            case 4 -> new Parameter(ColumnType.NULL, false, Bytes.EMPTY);
            case 5 -> {
                value.writeByte(7).writeShortLE(2024).writeByte(2).writeByte(1 + random.nextInt(29));
                value.writeByte(random.nextInt(24)).writeByte(1).writeByte(2);
                yield new Parameter(ColumnType.DATETIME, false, Bytes.of(value));
            }
            case 6 -> {
                value.writeByte(3).writeBytes(new byte[] {0, (byte) number, 'x'});
                yield new Parameter(ColumnType.BLOB, false, Bytes.of(value));
            }
            default -> {
                Fields.writeLengthEncodedString(value, pick(TEXTS));
                yield new Parameter(ColumnType.VAR_STRING, false, Bytes.of(value));
            }
        };
    }

    /** Encodes the NULL bitmap, types and values of the bound parameters. */
    private Bytes encodeParameters() {
        ByteBuf out = Unpooled.buffer();
        byte[] nulls = new byte[(boundParameters.size() + 7) / 8];
        for (int i = 0; i < boundParameters.size(); i++) {
            if (boundParameters.get(i).type() == ColumnType.NULL) {
                nulls[i / 8] |= (byte) (1 << (i % 8));
            }
        }
        out.writeBytes(nulls).writeByte(1);
        for (Parameter parameter : boundParameters) {
            out.writeByte(parameter.type()).writeByte(parameter.unsigned() ? 0x80 : 0);
        }
        for (Parameter parameter : boundParameters) {
            parameter.value().write(out);
        }
        return Bytes.of(out);
    }

    private String pick(String... choices) {
        return choices[random.nextInt(choices.length)];
    }
}

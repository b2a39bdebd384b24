package io.shareddb.replication.engine.sql;

import io.shareddb.replication.engine.EngineException;
import java.nio.charset.StandardCharsets;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads {@code SHOW CREATE}, in which MariaDB leaves binary strings raw. Stateless. */
public final class ShownDefinition {
    private static final Pattern QUOTED = Pattern.compile("`[^`]*+`|'((?:[^'\\\\]++|''|\\\\.)*+)'", Pattern.DOTALL);
    private static final Pattern ESCAPE = Pattern.compile("['\\\\](.)", Pattern.DOTALL);
    private static final char UNDECODABLE = 0xfffd;

    private ShownDefinition() {}

    /**
     * The definition of a table or view, with hexadecimal literals for strings that are not UTF-8.
     *
     * @param object such as {@code TABLE `a`.`b`}
     */
    public static String of(AdminSession session, String object) {
        try (Statement statement = session.connection().createStatement();
                ResultSet shown = statement.executeQuery("SHOW CREATE " + object)) {
            String text = shown.next() ? shown.getString(2) : "";
            if (text.indexOf(UNDECODABLE) < 0) {
                return text;
            }
            return utf8(QUOTED.matcher(new String(shown.getBytes(2), StandardCharsets.ISO_8859_1))
                    .replaceAll(quoted -> isUtf8(quoted.group())
                            ? Matcher.quoteReplacement(quoted.group())
                            : hexadecimal(quoted.group(1))));
        } catch (SQLException e) {
            throw new EngineException("cannot read the definition of " + object + ": " + e.getMessage(), e);
        }
    }

    private static String utf8(String bytes) {
        return new String(bytes.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
    }

    private static boolean isUtf8(String bytes) {
        return new String(utf8(bytes).getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1).equals(bytes);
    }

    private static String hexadecimal(String escaped) {
        String bytes = ESCAPE.matcher(escaped).replaceAll(escape -> switch (escape.group(1)) {
            case "0" -> "\0";
            case "n" -> "\n";
            case "r" -> "\r";
            case "Z" -> "\032";
            default -> "$1";
        });
        return " X'" + HexFormat.of().formatHex(bytes.getBytes(StandardCharsets.ISO_8859_1)) + "'";
    }
}

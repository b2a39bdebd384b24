package io.shareddb.proxy.postgresql.sql;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Set;
import java.util.regex.Pattern;

/** Reduces statements to their text without literals and comments. Stateless. */
public final class Digest {
    private static final Pattern SECRET =
            Pattern.compile("password|secret|crypt|dblink|connection", Pattern.CASE_INSENSITIVE);
    private static final Set<String> NO_SPACE_BEFORE = Builtins.words(", ) . ;");
    private static final String LIST = "?, ...";

    private Digest() {}

    /** Returns {@code sql} with a question mark for each value, and with each list of values shortened. */
    public static String of(String sql, boolean backslashEscapes) {
        Lexer lexer = Lexer.of(sql, backslashEscapes);
        StringBuilder digest = new StringBuilder(sql.length());
        Token previous = Token.END;
        for (Token token = lexer.next(); !token.isEnd(); token = lexer.next()) {
            boolean spaced = token.start() - quoteBytes(token) > previous.end() + quoteBytes(previous);
            if (previous.is(",") || (spaced && !previous.isEnd() && !token.isAnyOf(NO_SPACE_BEFORE))) {
                digest.append(' ');
            }
            switch (token.kind()) {
                case STRING, NUMBER, PARAMETER -> appendValue(digest, previous.is("-") && !spaced);
                case QUOTED_NAME ->
                    digest.append('"').append(lexer.original(token, UTF_8)).append('"');
                default -> digest.append(lexer.original(token, UTF_8));
            }
            previous = token;
        }
        removeSuffix(digest, ";");
        removeRepeatedRows(digest);
        return digest.toString();
    }

    /** Returns {@code sql}, or its digest if a literal may be a secret such as a password. */
    public static String redact(String sql) {
        return SECRET.matcher(sql).find() ? of(sql, false) : sql;
    }

    private static int quoteBytes(Token token) {
        return token.kind() == Token.Kind.STRING || token.kind() == Token.Kind.QUOTED_NAME ? 1 : 0;
    }

    private static void appendValue(StringBuilder digest, boolean afterMinus) {
        if (afterMinus && digest.length() > 1 && " (=".indexOf(digest.charAt(digest.length() - 2)) >= 0) {
            removeSuffix(digest, "-");
        }
        digest.append(removeSuffix(digest, LIST + ", ") || removeSuffix(digest, "?, ") ? LIST : "?");
    }

    private static void removeRepeatedRows(StringBuilder digest) {
        String row = "(" + LIST + "), ";
        for (int index = digest.indexOf(row + "(?"); index >= 0; index = digest.indexOf(row + "(?", index)) {
            digest.delete(index, index + row.length());
        }
    }

    private static boolean removeSuffix(StringBuilder text, String suffix) {
        int start = text.length() - suffix.length();
        boolean found = start >= 0 && text.indexOf(suffix, start) == start;
        if (found) {
            text.setLength(start);
        }
        return found;
    }
}

package io.shareddb.engine.mysql.dump;

import io.shareddb.engine.mysql.sql.ClientCharset;
import java.nio.charset.StandardCharsets;

/**
 * Checks that a definition uses only the syntax that all clients and engines read alike. Unlike a lexer, the scanner
 * rejects an ambiguous text instead of choosing one engine's reading.
 */
final class DefinitionScanner {
    private static final String DELIMITER_COMMAND = "\ndelimiter";

    private final String text;
    private final boolean allowsVersionedComments;
    private final boolean backslashEscapes;
    private final boolean ansiQuotes;
    private int position;
    private State afterQuote = State.CODE;

    private enum State {
        CODE,
        /** A comment that the engine executes. It may contain quotes, but no other comment. */
        VERSIONED_COMMENT,
        SINGLE_QUOTES,
        DOUBLE_QUOTES,
        BACKTICKS,
        LINE_COMMENT,
        BLOCK_COMMENT,
        /** An optimizer hint, which is code for some clients and a comment for others. */
        HINT,
        UNSAFE
    }

    private DefinitionScanner(SchemaObject object, String text) {
        this.text = text;
        this.allowsVersionedComments = object.kind().isPrintedByEngine();
        this.backslashEscapes = !object.settings().contains("NO_BACKSLASH_ESCAPES");
        this.ansiQuotes = object.settings().contains("ANSI_QUOTES");
    }

    /**
     * Returns whether every client passes a statement to the engine as a whole, without running a command in it.
     *
     * @param statement a statement that creates or drops {@code object}, in the character set of its settings
     */
    static boolean isSafeForClients(SchemaObject object, byte[] statement) {
        String bytes = new String(statement, StandardCharsets.ISO_8859_1);
        String text =
                ClientCharset.of(ProgramCharsets.nameIn(object.settings())).hideTrailingBytes(bytes);
        return bytes.indexOf(0) < 0 && !hidesSyntax(bytes, text) && new DefinitionScanner(object, text).scan();
    }

    /** Returns whether a multibyte character ends with a byte that is syntax in the client's own character set. */
    private static boolean hidesSyntax(String bytes, String text) {
        for (int i = 0; i < bytes.length(); i++) {
            char c = bytes.charAt(i);
            if ((c == '\\' || c == '`') && text.charAt(i) != c) {
                return true;
            }
        }
        return false;
    }

    private boolean scan() {
        State state = State.CODE;
        while (position < text.length() && state != State.UNSAFE) {
            state = switch (state) {
                case CODE -> readCode();
                case VERSIONED_COMMENT -> skip("*/") ? State.CODE : readCodeCharacter(state);
                case SINGLE_QUOTES -> readString(state, '\'');
                case DOUBLE_QUOTES -> ansiQuotes && isAt("\\") ? State.UNSAFE : readString(state, '"');
                case BACKTICKS -> readIdentifier();
                case LINE_COMMENT -> isAt("\n") ? State.CODE : skipCharacter(state);
                case BLOCK_COMMENT -> readBlockComment();
                case HINT -> readHint();
                case UNSAFE -> state;
            };
        }
        return state == State.CODE || state == State.LINE_COMMENT;
    }

    private State readCode() {
        if (skip("#")) {
            return State.LINE_COMMENT;
        }
        if (skip("--")) {
            return isAtAnyOf(" \t\r\n") ? State.LINE_COMMENT : State.UNSAFE;
        }
        if (skip("/*!") || skip("/*M!")) {
            return allowsVersionedComments ? State.VERSIONED_COMMENT : State.UNSAFE;
        }
        if (skip("/*+")) {
            return State.HINT;
        }
        return skip("/*") ? State.BLOCK_COMMENT : readCodeCharacter(State.CODE);
    }

    /** Reads a character of code at which no comment may start or end. */
    private State readCodeCharacter(State current) {
        if (isAt("#") || isAt("--") || isAt("/*") || isAt("*/") || isAtDollarQuote() || isAtClientCommand()) {
            return State.UNSAFE;
        }
        afterQuote = current;
        return switch (next()) {
            case '\'' -> State.SINGLE_QUOTES;
            case '"' -> State.DOUBLE_QUOTES;
            case '`' -> State.BACKTICKS;
            case '[' -> State.UNSAFE; // A quote in MariaDB's mode MSSQL.
            default -> current;
        };
    }

    private State readString(State current, char quote) {
        if (backslashEscapes && skip("\\")) {
            return isAtAnyOf("\r\n") ? State.UNSAFE : skipCharacter(current);
        }
        return next() == quote ? afterQuote : current;
    }

    private State readIdentifier() {
        if (skip("\\")) {
            return isAtAnyOf("\r\n") ? State.UNSAFE : State.BACKTICKS;
        }
        return next() == '`' ? afterQuote : State.BACKTICKS;
    }

    private State readBlockComment() {
        if (skip("*/")) {
            return State.CODE;
        }
        return isAt("/*") ? State.UNSAFE : skipCharacter(State.BLOCK_COMMENT);
    }

    private State readHint() {
        if (skip("*/")) {
            return State.CODE;
        }
        if (skip("`")) {
            return skipWord() && skip("`") ? State.HINT : State.UNSAFE;
        }
        if (isAtAnyOf(" (),.=@")) {
            return skipCharacter(State.HINT);
        }
        return skipWord() ? State.HINT : State.UNSAFE;
    }

    private boolean isAtClientCommand() {
        return isAt("\\") || text.regionMatches(true, position, DELIMITER_COMMAND, 0, DELIMITER_COMMAND.length());
    }

    /** Returns whether {@code $tag$} follows, which starts a string only for newer MySQL clients. */
    private boolean isAtDollarQuote() {
        if (!isAt("$")) {
            return false;
        }
        int end = position + 1;
        while (end < text.length() && (isWordCharacter(text.charAt(end)) || text.charAt(end) >= 0x80)) {
            end++;
        }
        return text.startsWith("$", end);
    }

    private boolean isAt(String prefix) {
        return text.startsWith(prefix, position);
    }

    private boolean isAtAnyOf(String characters) {
        return position < text.length() && characters.indexOf(text.charAt(position)) >= 0;
    }

    private char next() {
        return text.charAt(position++);
    }

    private State skipCharacter(State current) {
        position++;
        return current;
    }

    private boolean skip(String prefix) {
        boolean found = isAt(prefix);
        if (found) {
            position += prefix.length();
        }
        return found;
    }

    private boolean skipWord() {
        int start = position;
        while (position < text.length() && isWordCharacter(text.charAt(position))) {
            position++;
        }
        return position > start;
    }

    private static boolean isWordCharacter(char c) {
        return c == '_' || (c < 0x80 && Character.isLetterOrDigit(c));
    }
}

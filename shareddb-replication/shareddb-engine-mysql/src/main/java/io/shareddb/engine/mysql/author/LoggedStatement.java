package io.shareddb.engine.mysql.author;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.shareddb.engine.mysql.sql.Quoting;
import io.shareddb.engine.mysql.sql.SqlTokens;
import io.shareddb.protocol.binlog.EventHeader;
import io.shareddb.protocol.binlog.QueryEvent;
import io.shareddb.protocol.capability.CharacterSet;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A {@linkplain QueryEvent query event} as an applier reads it.
 *
 * @param event the event without its checksum; the buffer stays the caller's
 * @param truncated whether {@code event} is only the beginning of the event
 */
record LoggedStatement(ByteBuf event, boolean truncated, boolean mariaDb) {
    /** The offset of the status variables, which follow their length of two bytes. */
    static final int STATUS_OFFSET = EventHeader.BYTES + 13;

    private static final int DATABASE_LENGTH_OFFSET = EventHeader.BYTES + 8;
    private static final int INVOKER = 11;
    private static final long ANSI_QUOTES = 1 << 2;
    private static final long MARIADB_ORACLE = 1 << 9;

    /**
     * Finds text outside strings that two sessions may read differently: a character whose meaning depends on the
     * {@code sql_mode} or the character set, a value that the engine has inserted, or a comment that only some
     * supported versions execute.
     */
    private static final Pattern AMBIGUOUS = Pattern.compile(
            "[^\\t\\n\\r -Z\\]-~]|(?i:NAME_CONST)|\\*/\\*|/\\*(M!|!(?![34]\\d{4}\\D|50[0-6]\\d\\d\\D|\\D))");

    /** Finds text that the engine may split into other tokens than {@link SqlTokens} does. */
    private static final Pattern UNCLEAR_TOKENS = Pattern.compile("--[^ -~]|/\\*M?!|\\*/\\*|[\\[\\x{fffd}]");

    /** Finds the first column as the engine prints it, with its type in lower case. */
    private static final Pattern PRINTED_COLUMN =
            Pattern.compile(" \\(\\n  (?:(?:`[^`]*+`)++|(?:\"[^\"]*+\")++|[\\w$]++) [a-z]");

    private static final Pattern ARRAY_INDEX = Pattern.compile("(?is)\\bCAST\\s*\\(.*\\bARRAY\\s*\\)");

    /** Finds the clauses with which MySQL's definition of a table can reach beyond that table's database. */
    private static final Pattern BEYOND_TABLE = Pattern.compile(
            "(?i)(SELECT|TABLE|ROW|RENAME|UNION|DIRECTORY|TABLESPACE|CONNECTION)(?![\\w$])|REFERENCES[^(]*\\.");

    /** In some character sets, the second of these bytes is part of a character, and so misleads the lexer. */
    private static final Pattern POSSIBLE_TRAIL_BYTE = Pattern.compile("[^\\p{ASCII}][\\\\`]");

    long threadId() {
        return event.getUnsignedIntLE(EventHeader.BYTES);
    }

    /** Returns the default database, or an empty string. */
    String database() {
        return event.toString(statusEnd(), event.getUnsignedByte(DATABASE_LENGTH_OFFSET), StandardCharsets.UTF_8);
    }

    int statusEnd() {
        return STATUS_OFFSET + event.getUnsignedShortLE(STATUS_OFFSET - 2);
    }

    private int textOffset() {
        return statusEnd() + event.getUnsignedByte(DATABASE_LENGTH_OFFSET) + 1;
    }

    /** Returns the text with one character per byte. */
    String rawText() {
        return event.toString(textOffset(), event.writerIndex() - textOffset(), StandardCharsets.ISO_8859_1);
    }

    /** Returns the text in the logged character set. */
    private String text() {
        CharacterSet charset = QueryEvent.charset(event);
        return charset.decode(rawText().getBytes(StandardCharsets.ISO_8859_1));
    }

    /** Returns whether the logged character set reads the text as UTF-8 does. */
    private boolean isUtf8() {
        return text().equals(new String(rawText().getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8));
    }

    DdlHead head() {
        return parse(text());
    }

    /** Reads another text with the logged {@code sql_mode}. */
    DdlHead parse(String sql) {
        boolean backslashEscapes = !QueryEvent.hasMode(event, QueryEvent.NO_BACKSLASH_ESCAPES);
        return DdlHeadParser.parse(sql, backslashEscapes, QueryEvent.hasMode(event, ANSI_QUOTES), mariaDb);
    }

    /** Returns the user name of the account that has granted or revoked privileges, which the engines log. */
    Optional<String> grantor(DdlHead head) {
        int offset = QueryEvent.findStatus(event, INVOKER);
        if (offset < 0 || !head.changesPrivileges()) {
            return Optional.empty();
        }
        return Optional.of(event.toString(offset + 1, event.getUnsignedByte(offset), StandardCharsets.UTF_8));
    }

    /** Returns the text as the body of a procedure, with one character per byte. */
    String body() {
        String text = rawText();
        if (!mariaDb && (isUtf8() || !POSSIBLE_TRAIL_BYTE.matcher(text).find())) {
            text = ProcedureBody.withAsciiComments(text, tokensOf(text));
        }
        return ProcedureBody.of(text, parse(text), !QueryEvent.hasMode(event, QueryEvent.NO_BACKSLASH_ESCAPES));
    }

    /** Returns {@code body} for a procedure in another database than the default one. */
    String qualify(String body) {
        byte[] prefix = (Quoting.identifier(database()) + ".").getBytes(StandardCharsets.UTF_8);
        return TableQualifier.qualify(body, tokensOf(body), new String(prefix, StandardCharsets.ISO_8859_1));
    }

    private SqlTokens tokensOf(String text) {
        return new SqlTokens(
                text,
                !QueryEvent.hasMode(event, QueryEvent.NO_BACKSLASH_ESCAPES),
                QueryEvent.hasMode(event, ANSI_QUOTES));
    }

    /**
     * Returns whether this definition has one of MySQL's multi-valued indexes, which no procedure can contain, and
     * changes only its table as an applier reads it.
     */
    boolean isLocalArrayIndex(DdlHead head) {
        String text = text();
        if (mariaDb
                || !head.buildsTable()
                || !isUtf8()
                || UNCLEAR_TOKENS.matcher(text).find()) {
            return false;
        }
        StringBuilder code = new StringBuilder();
        SqlTokens tokens = tokensOf(text);
        while (tokens.advance() != SqlTokens.Kind.END) {
            if (tokens.begin() >= head.end()) {
                code.append(tokens.isQuoted() ? "?" : text.substring(tokens.begin(), tokens.mark()))
                        .append(' ');
            }
        }
        return ARRAY_INDEX.matcher(code).find() && !BEYOND_TABLE.matcher(code).find();
    }

    /** Returns the text that follows the name of a procedure with {@code body}, in the logged grammar. */
    String procedureOf(String body) {
        return hasOracleGrammar() ? " AS BEGIN " + body + "\n; END" : "() " + body;
    }

    /** Returns whether the text may hold a second statement, which the block of Oracle's grammar would accept. */
    boolean mayEndItsBlock() {
        String text = text();
        if (!hasOracleGrammar() || text.indexOf(';') < 0) {
            return false;
        }
        SqlTokens tokens = tokensOf(text);
        do {
            tokens.advance();
        } while (tokens.kind() != SqlTokens.Kind.END && !tokens.isSymbol(';'));
        return tokens.isSymbol(';') || UNCLEAR_TOKENS.matcher(text).find();
    }

    private boolean hasOracleGrammar() {
        return mariaDb && QueryEvent.hasMode(event, MARIADB_ORACLE);
    }

    /**
     * Returns whether an applier needs the author's rights. If not, the leader has checked the privileges for
     * everything that the applier will do.
     *
     * @param sent the text that the session has sent, or an empty string if it is unknown
     */
    boolean needsAuthorsRights(DdlHead head, String sent) {
        return switch (head.form()) {
            case OTHER -> false;
            case UNREADABLE -> true;
            case NAMED_OBJECTS -> {
                String text = text();
                yield (truncated && head.end() == text.length()) || isAmbiguous(text.substring(0, head.end()));
            }
            case DEFINITION ->
                !isFollowedByRows() && (truncated || isAmbiguous(rawText()) || dependsOnSession(head, sent));
        };
    }

    /** Recognizes MySQL's text for {@code CREATE TABLE … SELECT}, which it escapes, and which no procedure takes. */
    boolean isFollowedByRows() {
        String text = rawText();
        return !mariaDb && text.startsWith("CREATE TABLE ") && text.endsWith(" START TRANSACTION");
    }

    /** MariaDB checks fewer privileges for a temporary table and a missing trigger. An applier may see others. */
    boolean mayBeUnchecked(DdlHead head) {
        return mariaDb && (head.verb().equals("RENAME") || head.is("DROP", "TRIGGER"));
    }

    /** MariaDB calls functions while it creates a view, and does not escape all text in a definition that it prints. */
    private boolean dependsOnSession(DdlHead head, String sent) {
        String text = rawText();
        boolean printed =
                head.is("CREATE", "TABLE") && PRINTED_COLUMN.matcher(text).find() && !text.equals(sent);
        return mayBeUnchecked(head) || (mariaDb && (head.definesView() || printed));
    }

    static boolean isAmbiguous(String text) {
        StringBuilder code = new StringBuilder();
        SqlTokens tokens = new SqlTokens(text, true);
        int copied = 0;
        while (tokens.advance() != SqlTokens.Kind.END) {
            if (text.charAt(tokens.begin()) == '\'') { // Every character set has this byte only as a quote.
                code.append(text, copied, tokens.begin()).append("''");
                copied = tokens.mark();
            }
        }
        return text.contains("\\'")
                || AMBIGUOUS.matcher(code.append(text, copied, text.length())).find();
    }

    /** Returns an unpooled event with the same status and another text. Its checksum is zero. */
    ByteBuf withText(String asciiText) {
        EventHeader header = EventHeader.peek(event);
        int length = textOffset() + asciiText.length() + Integer.BYTES;
        ByteBuf copy = Unpooled.buffer(length);
        new EventHeader(header.timestamp(), header.type(), header.serverId(), length, 0, header.flags()).write(copy);
        copy.writeBytes(event, EventHeader.BYTES, textOffset() - EventHeader.BYTES);
        copy.writeCharSequence(asciiText, StandardCharsets.US_ASCII);
        return copy.writeInt(0);
    }
}

package io.shareddb.proxy.mysql.execution;

import io.shareddb.engine.mysql.sql.HintScanner;
import io.shareddb.protocol.wire.CommandCode;
import io.shareddb.proxy.mysql.state.PreparedStatement;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Which commands use the session's {@code LAST_INSERT_ID()}, or its like for sequences. Stateless. */
final class InsertIdUse {
    private static final Pattern NAMES =
            Pattern.compile("last_insert_id|@@(?:session\\.|local\\.)?`?identity", Pattern.CASE_INSENSITIVE);

    private static final Pattern SEQUENCE_VALUE =
            Pattern.compile("(?i)\\b(?:LASTVAL\\s*[(]|PREVIOUS\\s+VALUE\\s+FOR\\b|CURRVAL\\b)");

    private static final HintScanner HINTS = new HintScanner(List.of("last_insert_id", "identity"));

    private InsertIdUse() {}

    /** Whether {@code request} asks for the value that a sequence gave the session last. */
    static boolean namesSequenceValue(Request request) {
        PreparedStatement prepared = request.prepared();
        return SEQUENCE_VALUE
                .matcher(prepared == null ? request.text() : prepared.text())
                .find();
    }

    /** Whether {@code request} names it. */
    static boolean isLikely(Request request) {
        return switch (request.command()) {
            case CommandCode.QUERY -> request.usesInsertId() || isNamedIn(request.body());
            case CommandCode.STMT_EXECUTE, CommandCode.STMT_BULK_EXECUTE -> {
                PreparedStatement prepared = request.prepared();
                yield prepared != null && isNamedIn(prepared.sql());
            }
            default -> false;
        };
    }

    private static boolean isNamedIn(byte @Nullable [] sql) {
        return sql != null && isNamedIn(new String(sql, StandardCharsets.ISO_8859_1));
    }

    /** Tells whether {@code sql} names the last insert id. */
    static boolean isNamedIn(CharSequence sql) {
        return HINTS.occursIn(sql) && NAMES.matcher(sql).find();
    }
}

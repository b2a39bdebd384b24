package io.shareddb.proxy.mysql.execution;

import io.shareddb.engine.mysql.sql.HintScanner;
import io.shareddb.protocol.wire.CommandCode;
import io.shareddb.proxy.mysql.state.PreparedStatement;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Detects commands that use the session's {@code LAST_INSERT_ID()} or the last value of a sequence. Stateless. */
final class InsertIdUsage {
    private static final Pattern INSERT_ID =
            Pattern.compile("last_insert_id|@@(?:session\\.|local\\.)?`?identity", Pattern.CASE_INSENSITIVE);

    private static final Pattern SEQUENCE_VALUE =
            Pattern.compile("(?i)\\b(?:LASTVAL\\s*[(]|PREVIOUS\\s+VALUE\\s+FOR\\b|CURRVAL\\b)");

    private static final HintScanner HINTS = new HintScanner(List.of("last_insert_id", "identity"));

    private InsertIdUsage() {}

    /** Returns whether {@code request} reads the value that a sequence last generated for the session. */
    static boolean readsSequenceValue(Request request) {
        PreparedStatement prepared = request.prepared();
        return SEQUENCE_VALUE
                .matcher(prepared == null ? request.text() : prepared.text())
                .find();
    }

    /** Returns whether the text of {@code request} mentions the last insert id. */
    static boolean mayUseInsertId(Request request) {
        return request instanceof ClientCommand command
                && switch (command.command()) {
                    case CommandCode.QUERY -> command.usesInsertId() || isMentionedIn(command.body());
                    case CommandCode.STMT_EXECUTE, CommandCode.STMT_BULK_EXECUTE -> {
                        PreparedStatement prepared = request.prepared();
                        yield prepared != null && isMentionedIn(prepared.sql());
                    }
                    default -> false;
                };
    }

    private static boolean isMentionedIn(byte @Nullable [] sql) {
        return sql != null && isMentionedIn(new String(sql, StandardCharsets.ISO_8859_1));
    }

    /** Returns whether {@code sql} mentions the last insert id. */
    static boolean isMentionedIn(CharSequence sql) {
        return HINTS.occursIn(sql) && INSERT_ID.matcher(sql).find();
    }
}

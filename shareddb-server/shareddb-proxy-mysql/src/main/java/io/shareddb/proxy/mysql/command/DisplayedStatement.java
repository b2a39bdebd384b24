package io.shareddb.proxy.mysql.command;

import io.shareddb.proxy.mysql.client.ProcessEntry;
import io.shareddb.proxy.mysql.state.PreparedStatement;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The text of a command as displayed in session lists. The text is decoded only on demand. Immutable. */
public final class DisplayedStatement {
    public static final DisplayedStatement NONE = new DisplayedStatement(null, "");

    private static final int SUMMARY_BYTES = 1_000;

    private final byte @Nullable [] preparedSql;
    private final String text; // One character per byte.

    private DisplayedStatement(byte @Nullable [] preparedSql, String text) {
        this.preparedSql = preparedSql;
        this.text = text;
    }

    /** Captures the statement of {@code request}, keeping only as much of a query as {@link #summary} needs. */
    public static DisplayedStatement of(Request request) {
        String text = request.text();
        return new DisplayedStatement(preparedSql(request), text.substring(0, Math.min(text.length(), SUMMARY_BYTES)));
    }

    /** Returns the complete statement, or null if the command has none. */
    public static @Nullable String fullText(Request request) {
        byte[] prepared = preparedSql(request);
        return ProcessEntry.info(prepared == null ? request.text().getBytes(StandardCharsets.ISO_8859_1) : prepared);
    }

    /** Returns the first 1,000 bytes of the statement, or null if the command has none. */
    public @Nullable String summary() {
        return ProcessEntry.info(
                preparedSql == null
                        ? text.getBytes(StandardCharsets.ISO_8859_1)
                        : Arrays.copyOf(preparedSql, Math.min(preparedSql.length, SUMMARY_BYTES)));
    }

    private static byte @Nullable [] preparedSql(Request request) {
        PreparedStatement statement = request.prepared();
        return statement == null ? null : statement.sql();
    }
}

package io.shareddb.proxy.mysql.execution;

import io.shareddb.proxy.mysql.client.ProcessEntry;
import io.shareddb.proxy.mysql.state.PreparedStatement;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The text of a command as displayed in session lists. The text is decoded only on demand. Immutable. */
public final class ShownStatement {
    public static final ShownStatement NONE = new ShownStatement(null, "");

    private static final int SUMMARY_BYTES = 1_000;

    private final byte @Nullable [] prepared;
    private final String text; // One character per byte.

    private ShownStatement(byte @Nullable [] prepared, String text) {
        this.prepared = prepared;
        this.text = text;
    }

    /** Captures the statement of {@code request}, keeping only as much of a query as {@link #summary} needs. */
    public static ShownStatement of(Request request) {
        String text = request.text();
        return new ShownStatement(prepared(request), text.substring(0, Math.min(text.length(), SUMMARY_BYTES)));
    }

    /** Returns the complete statement, or null if the command has none. */
    public static @Nullable String whole(Request request) {
        byte[] prepared = prepared(request);
        return ProcessEntry.info(prepared == null ? request.text().getBytes(StandardCharsets.ISO_8859_1) : prepared);
    }

    /** Returns the first 1,000 bytes of the statement, or null if the command has none. */
    public @Nullable String summary() {
        return ProcessEntry.info(
                prepared == null
                        ? text.getBytes(StandardCharsets.ISO_8859_1)
                        : Arrays.copyOf(prepared, Math.min(prepared.length, SUMMARY_BYTES)));
    }

    private static byte @Nullable [] prepared(Request request) {
        PreparedStatement statement = request.prepared();
        return statement == null ? null : statement.sql();
    }
}

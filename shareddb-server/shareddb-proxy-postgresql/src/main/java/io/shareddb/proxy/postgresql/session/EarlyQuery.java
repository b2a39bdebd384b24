package io.shareddb.proxy.postgresql.session;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.shareddb.engine.postgresql.wire.BackendMessages;
import io.shareddb.proxy.postgresql.link.Frame;
import io.shareddb.proxy.postgresql.sql.Effect;
import io.shareddb.proxy.postgresql.sql.SqlStatement;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A query that a follower answers while it sends the query to the leader, because the answer is known. The next batch
 * may follow at once. If the query fails, the leader therefore closes the connection without running that batch.
 *
 * <pre>Byte1 'q' | Int32 length | String text</pre>
 *
 * @param tag the content of the {@code CommandComplete}
 */
record EarlyQuery(SqlStatement sql, String tag) {
    static final String ENCODING = "client_encoding";
    static final String UTF8 = "UTF8";

    /** The setting with which a session accepts that {@code now()} is later than the answer to its {@code BEGIN}. */
    private static final String EARLY_BEGIN = "shareddb.early_begin";

    private static final String MODE = "(ISOLATION LEVEL (SERIALIZABLE|REPEATABLE READ|READ (UN)?COMMITTED)"
            + "|READ ONLY|READ WRITE|(NOT )?DEFERRABLE)";
    private static final Pattern BEGIN = Pattern.compile(
            "(?i)(BEGIN( WORK| TRANSACTION)?|START TRANSACTION)( " + MODE + "(,? " + MODE + "){0,2})?;?");
    private static final Pattern SET_UTF8 = Pattern.compile("(?i)SET (NAMES |client_encoding( ?= ?| TO ))'UTF-?8';?");

    /** Returns the batch as an early query, or null if the client must wait for the engine's answer. */
    static @Nullable EarlyQuery of(Session session, Batch batch, Backend backend) {
        SessionState state = session.state();
        // A failure closes the backend, which a pinned session needs. No notification may follow the answer to BEGIN.
        if (!backend.acceptsEarlyQuery()
                || state.inTransaction()
                || state.isPinned()
                || state.isListening()
                || session.principal().isReadOnly()
                || !batch.isShortQuery()) {
            return null;
        }
        SqlStatement sql = batch.statements().get(0);
        if (session.isOn(EARLY_BEGIN) && BEGIN.matcher(sql.text()).matches()) {
            boolean start = sql.text().toUpperCase(Locale.ROOT).startsWith("START");
            return new EarlyQuery(sql, start ? "START TRANSACTION" : "BEGIN");
        }
        return SET_UTF8.matcher(sql.text()).matches() && UTF8.equals(state.parameter(ENCODING))
                ? new EarlyQuery(sql, "SET")
                : null;
    }

    boolean begins() {
        return sql.has(Effect.BEGINS);
    }

    /** Returns the engine's response. Its buffer needs no release. */
    Frame completion() {
        ByteBuf body = Unpooled.wrappedBuffer((tag + '\0').getBytes(US_ASCII));
        return new Frame(BackendMessages.COMMAND_COMPLETE, body.readableBytes(), body);
    }
}

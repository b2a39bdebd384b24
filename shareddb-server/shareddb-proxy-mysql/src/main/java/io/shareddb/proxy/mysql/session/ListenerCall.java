package io.shareddb.proxy.mysql.session;

import io.shareddb.engine.mysql.flavor.StatementPolicy.Refusal;
import io.shareddb.protocol.capability.CharacterSet;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.protocol.packet.SqlException;
import io.shareddb.protocol.relay.CommandStream;
import io.shareddb.proxy.mysql.client.Session;
import io.shareddb.proxy.mysql.listener.ClientStatement;
import io.shareddb.proxy.mysql.listener.Decision;
import io.shareddb.proxy.mysql.listener.StatementListener;
import io.shareddb.proxy.mysql.listener.StatementResult;
import io.shareddb.proxy.mysql.wire.ProxyErrors;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The calls of an embedder's listener for one command, with a copy of the session's data, so that any thread can make
 * them. All texts outside the listener have one character for each byte.
 */
final class ListenerCall {
    private static final Logger log = LoggerFactory.getLogger(ListenerCall.class);
    private static final int ESCAPED_BYTES = 0xdc00;

    private final StatementListener listener;
    private final CharacterSet charset;
    private final long sessionId;
    private final String clientAddress;
    private final String database;
    private final long startNanos = System.nanoTime();
    private volatile @Nullable Announced announced; // Another thread checks a long statement.

    /** The statement that the listener has received, and whether the command only prepares it. */
    private record Announced(ClientStatement statement, boolean preparation) {}

    ListenerCall(StatementListener listener, Session session) {
        this.listener = listener;
        this.charset = session.state().characterSet();
        this.sessionId = session.id();
        this.clientAddress = session.clientAddress();
        this.database = session.state().variables().database();
    }

    /**
     * Returns the text that the session must run.
     *
     * @throws SqlException with the error for the client
     */
    String decide(String text, boolean prepared) {
        ClientStatement statement = describe(text, prepared);
        announced = new Announced(shorten(statement), prepared);
        Decision decision;
        try {
            decision = Objects.requireNonNull(listener.onStatement(statement), "decision");
        } catch (Throwable e) { // Includes errors, and the checked exceptions that other JVM languages throw.
            log.warn("the statement listener failed in session {}", sessionId, e);
            throw refusal("this statement", "the proxy's listener failed; see the proxy's log");
        }
        if (decision instanceof Decision.Refuse refuse) {
            throw new SqlException(new ErrPacket(refuse.code(), refuse.sqlState(), refuse.message()));
        }
        if (!(decision instanceof Decision.Rewrite rewrite) || rewrite.sql().equals(statement.sql())) {
            return text;
        }
        String rewritten = encode(rewrite.sql())
                .filter(any -> encode(statement.sql()).equals(Optional.of(text)))
                .orElseThrow(() -> refusal("the listener's rewrite", charset.name() + " cannot express it exactly"));
        if (rewritten.length() > 2 * CommandStream.MAX_BUFFERED_BYTES) {
            throw refusal("the listener's rewrite", "it has more than 2 MB");
        }
        return rewritten;
    }

    /** Returns the error for a statement that is too long for a rewrite, or empty if it may run. */
    Optional<ErrPacket> checkLong(CharSequence text, boolean prepared) {
        try {
            String original = text.toString();
            if (!decide(original, prepared).equals(original)) {
                throw refusal("the listener's rewrite", "the statement has more than 1 MB");
            }
            return Optional.empty();
        } catch (SqlException e) {
            return Optional.of(e.error());
        }
    }

    void reportExecution(String text) {
        ClientStatement statement = describe(text, true);
        announced = new Announced(statement, false);
        try {
            listener.onExecute(statement);
        } catch (Throwable e) {
            log.warn("the statement listener failed in session {}", sessionId, e);
        }
    }

    void reportResult(StatementResult.Outcome outcome) {
        Announced ended = announced;
        if (ended == null || (ended.preparation() && outcome instanceof StatementResult.Succeeded)) {
            return;
        }
        try {
            listener.onResult(
                    ended.statement(), new StatementResult(outcome, Duration.ofNanos(System.nanoTime() - startNanos)));
        } catch (Throwable e) {
            log.warn("the statement listener failed in session {}", sessionId, e);
        }
    }

    /** Keeps a running statement from holding a copy of its whole text. */
    private ClientStatement shorten(ClientStatement statement) {
        if (statement.sql().length() <= CommandStream.MAX_BUFFERED_BYTES) {
            return statement;
        }
        String start = statement.sql().substring(0, CommandStream.MAX_BUFFERED_BYTES);
        return new ClientStatement(start, statement.prepared(), sessionId, clientAddress, database);
    }

    private static SqlException refusal(String subject, String reason) {
        return new SqlException(ProxyErrors.refused(new Refusal(subject, reason)));
    }

    private ClientStatement describe(String text, boolean prepared) {
        return new ClientStatement(decode(text), prepared, sessionId, clientAddress, database);
    }

    /** Keeps bytes that are invalid in UTF-8 as lone surrogates, as Python's PEP 383 does. */
    private String decode(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.ISO_8859_1);
        if (!charset.closest().equals(StandardCharsets.UTF_8)) {
            return charset.decode(bytes);
        }
        ByteBuffer in = ByteBuffer.wrap(bytes);
        CharBuffer out = CharBuffer.allocate(bytes.length);
        CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
        while (decoder.decode(in, out, true).isError()) {
            out.put((char) (ESCAPED_BYTES | Byte.toUnsignedInt(in.get())));
        }
        return out.flip().toString();
    }

    private Optional<String> encode(String sql) {
        if (!charset.closest().equals(StandardCharsets.UTF_8)) {
            return charset.encode(sql).map(bytes -> new String(bytes, StandardCharsets.ISO_8859_1));
        }
        ByteArrayOutputStream out = new ByteArrayOutputStream(sql.length());
        sql.codePoints().forEach(character -> {
            if (character < 0x80 || (character & ~0x7f) == (ESCAPED_BYTES | 0x80)) {
                out.write(character);
            } else {
                out.writeBytes(Character.toString(character).getBytes(StandardCharsets.UTF_8));
            }
        });
        return Optional.of(out.toString(StandardCharsets.ISO_8859_1));
    }
}

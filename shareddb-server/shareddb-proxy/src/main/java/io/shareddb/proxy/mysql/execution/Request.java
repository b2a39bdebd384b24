package io.shareddb.proxy.mysql.execution;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.shareddb.protocol.relay.ResponseStream;
import io.shareddb.protocol.wire.CommandCode;
import io.shareddb.protocol.wire.Packets;
import io.shareddb.proxy.mysql.backend.Backend;
import io.shareddb.proxy.mysql.backend.InternalQuery;
import io.shareddb.proxy.mysql.sql.ProxyStatement;
import io.shareddb.proxy.mysql.sql.ReadHint;
import io.shareddb.proxy.mysql.sql.SessionPin;
import io.shareddb.proxy.mysql.sql.Statement;
import io.shareddb.proxy.mysql.state.PreparedStatement;
import io.shareddb.proxy.stats.StatementCounter;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One command and its processing state within a session. The request owns its packet. Event loop only. */
public final class Request {
    private static final int BODY_OFFSET = Packets.HEADER_BYTES + 1;
    private static final int STATEMENT_ID_BYTES = 4;

    private final int command;
    private final Statement statement;
    private final String sql;
    private final ResponseStream.@Nullable ResponseType responseType;
    private final boolean large;
    private final long receivedNanos;
    private long startNanos;
    private @Nullable ByteBuf packet;
    private String text = "";
    private @Nullable StatementCounter counter;
    private boolean requiresLeader;
    private boolean refusedLocally;
    private @Nullable PreparedStatement prepared;
    private @Nullable Statement statementToPrepare;
    private boolean includesTypes;
    private boolean usesInsertId;
    private ReadHint hint = ReadHint.NONE;
    private boolean readIndexKnown;
    private long minSeq;
    // The highest sequence number that the node had acknowledged when the request started.
    private long acknowledgedSeq = -1;
    private @Nullable Backend requiredBackend;
    private @Nullable Backend longDataSentTo;
    private boolean rewritten;
    private boolean withoutDatabase;
    private List<String> cleanup = List.of();
    private @Nullable Consumer<InternalQuery.Result> responseHandler;
    private @Nullable ProxyStatement leaderProxyStatement;

    /**
     * Creates a request.
     *
     * @param sql the statement to replay on other backends after it succeeds, or empty for none
     * @param responseType the type of the response, or null if the command has no response
     * @param packet the complete packet with its header, which the request then owns; null if the bytes are streamed or
     *     no command is sent
     * @param large whether the bytes are streamed in chunks
     */
    public Request(
            int command,
            Statement statement,
            String sql,
            ResponseStream.@Nullable ResponseType responseType,
            @Nullable ByteBuf packet,
            boolean large) {
        this.command = command;
        this.statement = statement;
        this.sql = sql;
        this.responseType = responseType;
        this.packet = packet;
        this.large = large;
        this.receivedNanos = System.nanoTime();
        this.startNanos = receivedNanos;
    }

    int command() {
        return command;
    }

    public Statement statement() {
        return statement;
    }

    public String sql() {
        return sql;
    }

    ResponseStream.@Nullable ResponseType responseType() {
        return responseType;
    }

    boolean large() {
        return large;
    }

    /** Returns the {@link System#nanoTime} at which the command was received. */
    long receivedNanos() {
        return receivedNanos;
    }

    /** Returns the statistics counter of this request, or null if the request is not a statement. */
    public @Nullable StatementCounter counter() {
        return counter;
    }

    public Request countedBy(@Nullable StatementCounter statementCounter) {
        counter = statementCounter;
        return this;
    }

    /** Returns the {@link System#nanoTime} at which the request started to wait for a backend. */
    public long startNanos() {
        return startNanos;
    }

    /**
     * Restarts the wait timer before a retry, so that earlier execution time does not count as waiting for a leader.
     */
    void restartWaitTimer() {
        startNanos = System.nanoTime();
    }

    /** Returns whether this is a client command that may need disk space. */
    boolean mayNeedDiskSpace() {
        return command >= 0 && responseType != null && statement.needsDiskSpace();
    }

    /** Returns whether this is a client command that may write or drop data. */
    boolean mayWrite() {
        return mayNeedDiskSpace()
                || (command >= 0
                        && responseType != null
                        && statement.kind() == Statement.Kind.MAINTENANCE
                        && statement.removesPins().isEmpty()
                        && !statement.setsVariables());
    }

    /**
     * Returns whether this command continues an earlier one. It then runs on the same backend and sees the same data.
     */
    boolean isContinuation() {
        return command == CommandCode.STMT_FETCH || command == CommandCode.STMT_RESET;
    }

    /** Returns whether this is a client command that reads current table rows. */
    boolean readsRows() {
        return command >= 0
                && statement.kind() == Statement.Kind.READ
                && statement.target() != Statement.Target.NO_TABLES
                && !isContinuation();
    }

    /** Returns whether the result depends on stored data, including which databases exist. */
    boolean dependsOnData() {
        return readsRows() || (command >= 0 && statement.kind() == Statement.Kind.USE);
    }

    /** Returns whether the request must run on the leader, regardless of how its statement is classified. */
    boolean requiresLeader() {
        return requiresLeader;
    }

    void requiresLeader(boolean value) {
        requiresLeader = value;
    }

    /** Returns the statement text for monitoring, one character per byte, or an empty string if there is none. */
    String text() {
        return text;
    }

    public Request withText(String statementText) {
        text = statementText;
        return this;
    }

    /**
     * Returns the prepared statement that this command executes or refers to, or null. The statement must be prepared
     * on the backend that runs the command.
     */
    public @Nullable PreparedStatement prepared() {
        return prepared;
    }

    /** Associates this request with {@code statement}. */
    public Request withPrepared(PreparedStatement statement) {
        prepared = statement;
        cleanup = statement.cleanup();
        return this;
    }

    /** Returns the classification of the statement that this request prepares, or null if it prepares none. */
    @Nullable
    Statement statementToPrepare() {
        return statementToPrepare;
    }

    public Request preparing(Statement classification) {
        statementToPrepare = classification;
        return this;
    }

    /** Returns whether this execution includes its parameter types or needs none. */
    boolean includesTypes() {
        return includesTypes;
    }

    public Request withTypesIncluded(boolean value) {
        includesTypes = value;
        return this;
    }

    /** Returns whether this is a long statement that mentions {@code LAST_INSERT_ID()}. */
    boolean usesInsertId() {
        return usesInsertId;
    }

    Request usingInsertId(boolean value) {
        usesInsertId = value;
        return this;
    }

    /** Returns the statement if the leader's proxy answers it instead of the engine, or null otherwise. */
    public @Nullable ProxyStatement leaderProxyStatement() {
        return leaderProxyStatement;
    }

    public Request leaderProxyStatement(ProxyStatement proxyStatement) {
        leaderProxyStatement = proxyStatement;
        return this;
    }

    /** Returns the read hint from a comment in the statement. */
    public ReadHint hint() {
        return hint;
    }

    public Request withHint(ReadHint readHint) {
        hint = readHint;
        return this;
    }

    /** Returns whether the leader has provided the read index for a linearizable read. */
    boolean readIndexKnown() {
        return readIndexKnown;
    }

    void readIndexKnown(long seq) {
        readIndexKnown = true;
        minSeq = seq;
    }

    /**
     * Requires this read to see all transactions up to {@code seq}, which the node has acknowledged. Only the first
     * call has an effect.
     */
    void requireAcknowledgedSeq(long seq) {
        if (acknowledgedSeq < 0) {
            acknowledgedSeq = seq;
        }
    }

    /** Returns the minimum sequence number that this request must see, in addition to the session's minimum. */
    long minSeq() {
        return Math.max(Math.max(minSeq, acknowledgedSeq), hint.minSeq());
    }

    /** Returns the only backend that can execute this request, or null if any backend can. */
    @Nullable
    Backend requiredBackend() {
        return requiredBackend;
    }

    public Request withRequiredBackend(Backend backend) {
        requiredBackend = backend;
        return this;
    }

    /** Returns the backend to which the buffered long data was sent, or null. */
    @Nullable
    Backend longDataSentTo() {
        return longDataSentTo;
    }

    void longDataSentTo(Backend backend) {
        longDataSentTo = backend;
    }

    /**
     * Returns a hash of the statement and its parameters that is the same in all sessions. The result is empty for very
     * common statements such as {@code COMMIT}, and if the request does not hold its packet.
     */
    OptionalLong fingerprint() {
        ByteBuf buffer = packet;
        PreparedStatement preparedStatement = prepared;
        boolean common =
                switch (statement.kind()) {
                    case BEGIN, COMMIT, ROLLBACK, SAVEPOINT, USE, KILL -> true;
                    case READ, DML, LOAD, SET, MAINTENANCE, OTHER -> false;
                };
        if (common || buffer == null || command < 0 || responseType == null) {
            return OptionalLong.empty();
        }
        // The statement id differs between sessions.
        int offset = BODY_OFFSET + (preparedStatement == null ? 0 : STATEMENT_ID_BYTES);
        int length = Math.max(0, buffer.readableBytes() - offset);
        long hash = ByteBufUtil.hashCode(buffer.slice(buffer.readerIndex() + buffer.readableBytes() - length, length));
        int text = preparedStatement == null ? command : Arrays.hashCode(preparedStatement.sql());
        return OptionalLong.of(hash << Integer.SIZE | (text + length & 0xffff_ffffL));
    }

    /** Returns an estimate of the bytes that the session retains if this command succeeds. */
    long retainedBytes() {
        if (statementToPrepare != null) {
            return (long) PreparedStatement.OVERHEAD_BYTES
                    + text.length()
                    + (packet == null ? 0 : packet.readableBytes());
        }
        return sql.length()
                + (statement.mayPin()
                                && statement.addsPins().stream()
                                        .anyMatch(pin -> !pin.name().isEmpty())
                        ? SessionPin.retainedBytes(statement.addsPins())
                        : 0);
    }

    /** Returns a copy of the bytes after the command byte, or null if the request does not hold its packet. */
    byte @Nullable [] body() {
        ByteBuf buffer = packet;
        return buffer == null
                ? null
                : ByteBufUtil.getBytes(
                        buffer, buffer.readerIndex() + BODY_OFFSET, buffer.readableBytes() - BODY_OFFSET);
    }

    /** Returns the callback for the response if the proxy issued this query itself, or null for a client command. */
    @Nullable
    Consumer<InternalQuery.Result> responseHandler() {
        return responseHandler;
    }

    public Request withResponseHandler(Consumer<InternalQuery.Result> handler) {
        responseHandler = handler;
        return this;
    }

    /**
     * Returns whether the session's default database cannot be selected, because it was dropped or access to it was
     * revoked.
     */
    boolean isDatabaseUnavailable() {
        return withoutDatabase;
    }

    void markDatabaseUnavailable() {
        withoutDatabase = true;
    }

    /** Returns the statements that the backend must execute if this request is interrupted. */
    List<String> cleanup() {
        return cleanup;
    }

    void cleanup(List<String> statements) {
        cleanup = statements;
    }

    /** Returns whether the statement has already been rewritten for the engine. */
    boolean isRewritten() {
        return rewritten;
    }

    /**
     * Replaces the statement at the end of the packet.
     *
     * @param oldBytes the length of the current statement
     * @param sql the new statement, one character per byte
     */
    void rewrite(int oldBytes, String sql) {
        ByteBuf buffer = packet;
        if (buffer == null) {
            throw new IllegalStateException("a command without its packet cannot be rewritten");
        }
        int prefixBytes = buffer.readableBytes() - oldBytes;
        ByteBuf newPacket = buffer.alloc().buffer(prefixBytes + sql.length());
        newPacket.writeBytes(buffer, buffer.readerIndex(), prefixBytes);
        newPacket.writeCharSequence(sql, StandardCharsets.ISO_8859_1);
        newPacket.setMediumLE(0, newPacket.readableBytes() - Packets.HEADER_BYTES);
        buffer.release();
        packet = newPacket;
        rewritten = true;
    }

    /** Returns the packet without retaining it, or null if there is none. */
    public @Nullable ByteBuf packet() {
        return packet;
    }

    /** Returns whether the local engine rejected the statement as a write, regardless of its classification. */
    boolean refusedLocally() {
        return refusedLocally;
    }

    void refusedLocally(boolean value) {
        refusedLocally = value;
    }

    /**
     * Returns a retained duplicate of the packet, which the caller must release. The request keeps the packet for a
     * retry.
     */
    @Nullable
    ByteBuf retainedPacket() {
        ByteBuf buffer = packet;
        return buffer == null ? null : buffer.retainedDuplicate();
    }

    /** Removes the packet from this request and transfers its ownership to the caller. */
    @Nullable
    ByteBuf takePacket() {
        ByteBuf buffer = packet;
        packet = null;
        return buffer;
    }

    public void release() {
        ByteBuf buffer = takePacket();
        if (buffer != null) {
            buffer.release();
        }
    }
}

package io.shareddb.proxy.mysql.command;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.shareddb.engine.mysql.hazard.Footprint;
import io.shareddb.protocol.packet.TextRow;
import io.shareddb.protocol.relay.ResponseStream;
import io.shareddb.protocol.relay.ResponseStream.ResponseType;
import io.shareddb.protocol.wire.CommandCode;
import io.shareddb.protocol.wire.Packets;
import io.shareddb.protocol.wire.Payload;
import io.shareddb.proxy.core.ReadHint;
import io.shareddb.proxy.mysql.backend.Backend;
import io.shareddb.proxy.mysql.client.Session;
import io.shareddb.proxy.mysql.replay.TransactionReplay;
import io.shareddb.proxy.mysql.sql.SessionPin;
import io.shareddb.proxy.mysql.sql.SnapshotRules;
import io.shareddb.proxy.mysql.sql.StateKind;
import io.shareddb.proxy.mysql.sql.StateUsage;
import io.shareddb.proxy.mysql.sql.Statement;
import io.shareddb.proxy.mysql.sql.TracedCommit;
import io.shareddb.proxy.mysql.state.PreparedStatement;
import io.shareddb.proxy.stats.StatementCounter;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A client's command, as the parser describes it. It owns its packet, which a step may rewrite. Event loop only. */
public final class ClientCommand implements Request, TransactionReplay.Command {
    private static final int BODY_OFFSET = Packets.HEADER_BYTES + 1;
    private static final int STATEMENT_ID_BYTES = 4;

    private final int command;
    private final Statement statement;
    private final @Nullable ResponseType responseType;
    private final boolean large;
    private final long receivedNanos;
    private @Nullable ByteBuf packet;
    private String text = "";
    private String normalizedText = "";
    private String replaySql = "";
    private @Nullable StatementCounter counter;
    private @Nullable PreparedStatement prepared;
    private @Nullable Statement statementToPrepare;
    private Supplier<Map<String, String>> shownValues = Map::of;
    private boolean includesTypes;
    private Set<StateKind> mentioned = Set.of();
    private ReadHint hint = ReadHint.NONE;
    private @Nullable Backend requiredBackend;
    private Set<Footprint> footprints = Set.of();
    private boolean hazardsChecked;
    private boolean cleansUpAfterAnyError;
    private boolean rewritten;
    private List<String> cleanup = List.of();
    private @Nullable TracedCommit trace;

    /**
     * Creates a command.
     *
     * @param responseType the type of the response, or null if the command has no response
     * @param packet the complete packet with its header, which the command then owns; null if the bytes are streamed
     */
    public ClientCommand(
            int command, Statement statement, @Nullable ResponseType responseType, @Nullable ByteBuf packet) {
        this.command = command;
        this.statement = statement;
        this.responseType = responseType;
        this.packet = packet;
        this.large = packet == null;
        this.receivedNanos = System.nanoTime();
    }

    public int command() {
        return command;
    }

    @Override
    public Statement statement() {
        return statement;
    }

    /** Returns the statement to replay on other backends after the command has succeeded, or empty for none. */
    public String replaySql() {
        return replaySql;
    }

    public ClientCommand withReplaySql(String sql) {
        replaySql = sql;
        return this;
    }

    public @Nullable ResponseType responseType() {
        return responseType;
    }

    @Override
    public boolean large() {
        return large;
    }

    @Override
    public boolean hasResponse() {
        return responseType != null;
    }

    /** Returns whether the command executes a prepared statement. */
    public boolean isExecute() {
        return command == CommandCode.STMT_EXECUTE || command == CommandCode.STMT_BULK_EXECUTE;
    }

    /** Returns the {@link System#nanoTime} at which the command was received. */
    public long receivedNanos() {
        return receivedNanos;
    }

    /** Returns the statistics counter of this request, or null if the request is not a statement. */
    public @Nullable StatementCounter counter() {
        return counter;
    }

    public ClientCommand countedBy(@Nullable StatementCounter statementCounter) {
        counter = statementCounter;
        return this;
    }

    @Override
    public boolean mayReadSnapshot() {
        return Request.super.mayReadSnapshot()
                || (runsStatement() && SnapshotRules.mayRead(statement, this::executedText));
    }

    /** Returns whether the command may need disk space. */
    public boolean mayNeedDiskSpace() {
        return responseType != null && statement.needsDiskSpace();
    }

    /** Returns whether the command may write or drop data. */
    public boolean mayWrite() {
        return mayNeedDiskSpace()
                || (responseType != null
                        && statement.kind() == Statement.Kind.MAINTENANCE
                        && statement.removesPins().isEmpty()
                        && !statement.setsVariables());
    }

    @Override
    public boolean isContinuation() {
        return command == CommandCode.STMT_FETCH || command == CommandCode.STMT_RESET;
    }

    @Override
    public String text() {
        return text;
    }

    /** Makes the result of a {@code SHOW} statement report {@code values} for the variables with these names. */
    public ClientCommand showing(Supplier<Map<String, String>> values) {
        shownValues = values;
        return this;
    }

    /** Applies {@link #showing} to the response. */
    public void editRows(ResponseStream response) {
        Map<String, String> values = shownValues.get();
        if (!values.isEmpty()) {
            response.editShortRows(row -> {
                // A binary row of two strings differs from a text row only by its header and its NULL bitmap.
                int prefixBytes = isExecute() ? 2 : 0;
                String bytes = row.toString(StandardCharsets.ISO_8859_1);
                return values.keySet().stream()
                        .filter(name -> bytes.startsWith((char) name.length() + name, prefixBytes))
                        .findAny()
                        .<Payload>map(name ->
                                out -> TextRow.of(name, values.get(name)).write(out.writeZero(prefixBytes)));
            });
        }
    }

    /** Returns the SQL that this command executes, as a query or as a prepared statement. */
    public String executedText() {
        PreparedStatement executed = prepared;
        return executed != null && isExecute() ? executed.text() : text;
    }

    public ClientCommand withText(String statementText) {
        text = statementText;
        return this;
    }

    /** Returns a text that is equal for commands that differ only in their values, or else an empty string. */
    public String normalizedText() {
        return isExecute() ? executedText() : normalizedText;
    }

    public ClientCommand withNormalizedText(String sql) {
        normalizedText = sql;
        return this;
    }

    @Override
    public @Nullable PreparedStatement prepared() {
        return prepared;
    }

    public ClientCommand withPrepared(PreparedStatement statement) {
        prepared = statement;
        cleanup = statement.cleanup();
        return this;
    }

    /** Returns the classification of the statement that this request prepares, or null if it prepares none. */
    public @Nullable Statement statementToPrepare() {
        return statementToPrepare;
    }

    public ClientCommand preparing(Statement classification) {
        statementToPrepare = classification;
        return this;
    }

    /** Returns whether this execution includes its parameter types or needs none. */
    public boolean includesTypes() {
        return includesTypes;
    }

    public ClientCommand withTypesIncluded(boolean value) {
        includesTypes = value;
        return this;
    }

    public boolean runsStatement() {
        return command == CommandCode.QUERY || isExecute();
    }

    /** Returns those of the {@code wanted} kinds that the command or its stored programs may read. */
    public Set<StateKind> reads(Session session, Set<StateKind> wanted) {
        if (wanted.isEmpty() || !runsStatement()) {
            return Set.of();
        }
        String sql = executedText();

        Set<StateKind> found = StateUsage.reads(sql, session.state().backslashEscapes(), wanted);
        found.addAll(mentioned());
        if (!session.state().quotedReads().isEmpty()
                && sql.toUpperCase(Locale.ROOT).contains("EXECUTE")) {
            found.addAll(session.state().quotedReads());
        }
        found.retainAll(wanted);
        found.addAll(readsInPrograms(session, wanted));
        return found;
    }

    public Set<StateKind> readsInPrograms(Session session, Set<StateKind> wanted) {
        String database = prepared == null ? session.state().variables().database() : prepared.database();
        boolean escapes = session.state().backslashEscapes();
        return session.clusterAccess()
                .programs()
                .filter(any -> runsStatement())
                .map(programs -> executedText().isEmpty()
                        ? programs.reads(footprints(), wanted)
                        : programs.reads(this::executedText, database, escapes, wanted))
                .orElse(Set.of());
    }

    /** Records the state and the objects that a long statement mentions, because the command lacks its text. */
    ClientCommand mentioning(Set<StateKind> kinds, Set<Footprint> statements) {
        mentioned = kinds;
        footprints = statements;
        return this;
    }

    /** Returns the footprints of a long statement. */
    public Set<Footprint> footprints() {
        return prepared == null ? footprints : prepared.footprints();
    }

    /** Returns the state that a long statement may read. */
    public Set<StateKind> mentioned() {
        return prepared == null ? mentioned : prepared.mentioned();
    }

    /** Returns whether the check for hazards has accepted the command. */
    public boolean hazardsChecked() {
        return hazardsChecked;
    }

    public void markHazardsChecked() {
        hazardsChecked = true;
    }

    /** Returns the trace that a peer has chosen for this commit, or null. */
    public @Nullable TracedCommit trace() {
        return trace;
    }

    public ClientCommand tracedBy(TracedCommit commit) {
        trace = commit;
        return this;
    }

    /** Returns a copy of a command that holds its packet. The copy is on the heap, and needs no release. */
    public ClientCommand copy() {
        ByteBuf original = Objects.requireNonNull(packet);
        ByteBuf typed = prepared == null || includesTypes
                ? original.retainedDuplicate()
                : prepared.withTypes(original.alloc(), command, original);
        ClientCommand copy = new ClientCommand(
                command, statement, responseType, Unpooled.wrappedBuffer(ByteBufUtil.getBytes(typed)));
        typed.release();
        copy.prepared = prepared;
        return copy.withText(text).showing(shownValues).withTypesIncluded(true).countedBy(counter);
    }

    @Override
    public ReadHint hint() {
        return hint;
    }

    public ClientCommand withHint(ReadHint readHint) {
        hint = readHint;
        return this;
    }

    @Override
    public @Nullable Backend requiredBackend() {
        return requiredBackend;
    }

    public ClientCommand withRequiredBackend(@Nullable Backend backend) {
        requiredBackend = backend;
        return this;
    }

    /**
     * Returns a hash of the statement and its parameters that is the same in all sessions. The result is empty for very
     * common statements such as {@code COMMIT}, and if the request does not hold its packet.
     */
    public OptionalLong fingerprint() {
        ByteBuf buffer = packet;
        PreparedStatement preparedStatement = prepared;
        boolean isVeryCommon = switch (statement.kind()) {
            case BEGIN, COMMIT, ROLLBACK, SAVEPOINT, USE, KILL -> true;
            case READ, DML, LOAD, SET, MAINTENANCE, OTHER -> false;
        };
        if (isVeryCommon || buffer == null || responseType == null) {
            return OptionalLong.empty();
        }
        // The statement id differs between sessions.
        int offset = BODY_OFFSET + (preparedStatement == null ? 0 : STATEMENT_ID_BYTES);
        int length = Math.max(0, buffer.readableBytes() - offset);
        long hash = ByteBufUtil.hashCode(buffer.slice(buffer.readerIndex() + buffer.readableBytes() - length, length));
        int sqlHash = preparedStatement == null ? command : Arrays.hashCode(preparedStatement.sql());
        return OptionalLong.of(hash << Integer.SIZE | (sqlHash + length & 0xffff_ffffL));
    }

    /** Returns an estimate of the bytes that the session retains if this command succeeds. */
    public long retainedBytes() {
        if (statementToPrepare != null) {
            return (long) PreparedStatement.OVERHEAD_BYTES
                    + text.length()
                    + (packet == null ? 0 : packet.readableBytes());
        }
        return replaySql.length()
                + (statement.mayPin()
                                && statement.addsPins().stream()
                                        .anyMatch(pin -> !pin.name().isEmpty())
                        ? SessionPin.retainedBytes(statement.addsPins())
                        : 0);
    }

    /** Returns a copy of the bytes after the command byte, or null if the request does not hold its packet. */
    public byte @Nullable [] body() {
        ByteBuf buffer = packet;
        return buffer == null
                ? null
                : ByteBufUtil.getBytes(
                        buffer, buffer.readerIndex() + BODY_OFFSET, buffer.readableBytes() - BODY_OFFSET);
    }

    /** Returns the statements that the backend must execute if this request is interrupted. */
    public List<String> cleanup() {
        return cleanup;
    }

    public void cleanup(List<String> statements, boolean afterAnyError) {
        cleanup = statements;
        cleansUpAfterAnyError = afterAnyError;
    }

    public boolean cleansUpAfterAnyError() {
        return cleansUpAfterAnyError;
    }

    /** Returns whether the statement has already been rewritten for the engine. */
    public boolean isRewritten() {
        return rewritten;
    }

    /**
     * Replaces the statement at the end of the packet.
     *
     * @param oldBytes the length of the current statement
     * @param sql the new statement, one character per byte
     */
    public void rewrite(int oldBytes, String sql) {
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
    @Override
    public @Nullable ByteBuf packet() {
        return packet;
    }

    /**
     * Returns a retained duplicate of the packet, which the caller must release. The request keeps the packet for a
     * retry.
     */
    public @Nullable ByteBuf retainedPacket() {
        ByteBuf buffer = packet;
        return buffer == null ? null : buffer.retainedDuplicate();
    }

    /** Removes the packet from this request and transfers its ownership to the caller. */
    public @Nullable ByteBuf takePacket() {
        ByteBuf buffer = packet;
        packet = null;
        return buffer;
    }

    @Override
    public void release() {
        ByteBuf buffer = takePacket();
        if (buffer != null) {
            buffer.release();
        }
    }
}

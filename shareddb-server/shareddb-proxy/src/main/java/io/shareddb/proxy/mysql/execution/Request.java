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

/** One command on its way through a session. Event loop only; owns its packet. */
public final class Request {
    private static final int BODY_OFFSET = Packets.HEADER_BYTES + 1;
    private static final int STATEMENT_ID_BYTES = 4;

    private final int command;
    private final Statement statement;
    private final String sql;
    private final ResponseStream.@Nullable Form form;
    private final boolean large;
    private final long receivedNanos;
    private long startNanos;
    private @Nullable ByteBuf packet;
    private String text = "";
    private @Nullable StatementCounter counter;
    private boolean forLeader;
    private boolean refusedLocally;
    private @Nullable PreparedStatement prepared;
    private @Nullable Statement prepares;
    private boolean bringsTypes;
    private boolean usesInsertId;
    private ReadHint hint = ReadHint.NONE;
    private boolean barrierPassed;
    private long minSeq;
    private long acknowledgedSeq = -1; // of its node when it began
    private @Nullable Backend only;
    private @Nullable Backend longDataSentTo;
    private boolean rewritten;
    private boolean withoutDatabase;
    private List<String> cleanup = List.of();
    private @Nullable Consumer<InternalQuery.Answer> asker;
    private @Nullable ProxyStatement forLeadersProxy;

    /**
     * @param sql what to repeat on another connection once it succeeded; empty for nothing
     * @param form of the answer; null if the command has none
     * @param packet whole, with its header, owned by the request; null where the bytes follow in pieces, or where no
     *     command is sent
     * @param large the bytes follow in pieces
     */
    public Request(
            int command,
            Statement statement,
            String sql,
            ResponseStream.@Nullable Form form,
            @Nullable ByteBuf packet,
            boolean large) {
        this.command = command;
        this.statement = statement;
        this.sql = sql;
        this.form = form;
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

    ResponseStream.@Nullable Form form() {
        return form;
    }

    boolean large() {
        return large;
    }

    /** When it came, as {@link System#nanoTime}. */
    long receivedNanos() {
        return receivedNanos;
    }

    /** Counts it; null for what is no statement. */
    public @Nullable StatementCounter counter() {
        return counter;
    }

    public Request countedBy(@Nullable StatementCounter found) {
        counter = found;
        return this;
    }

    /** Since when it waits for a connection. */
    public long startNanos() {
        return startNanos;
    }

    /** It is to be sent again: how long it was executed before is not what it waits for a leader. */
    void waitsAnew() {
        startNanos = System.nanoTime();
    }

    /** A client wants it executed, and it may need room on the disk. */
    boolean grows() {
        return command >= 0 && form != null && statement.grows();
    }

    /** The same, or it may drop something. */
    boolean mayWrite() {
        return grows()
                || (command >= 0
                        && form != null
                        && statement.kind() == Statement.Kind.UPKEEP
                        && statement.clears().isEmpty()
                        && statement.settings().isEmpty());
    }

    /** It goes on with what an earlier command began, on that one's connection: it sees what that saw. */
    boolean continues() {
        return command == CommandCode.STMT_FETCH || command == CommandCode.STMT_RESET;
    }

    /** A client wants rows of tables as they are now. */
    boolean readsRows() {
        return command >= 0
                && statement.kind() == Statement.Kind.READ
                && statement.target() != Statement.Target.NO_TABLES
                && !continues();
    }

    /** What it does depends on what is in the database, its databases included. */
    boolean reads() {
        return readsRows() || (command >= 0 && statement.kind() == Statement.Kind.USE);
    }

    /** The local engine will not do, whatever the statement looks like. */
    boolean forLeader() {
        return forLeader;
    }

    void forLeader(boolean value) {
        forLeader = value;
    }

    /** Its text, one character for each byte, for people who want to know what a session does; empty if it has none. */
    String text() {
        return text;
    }

    public Request showing(String statementText) {
        text = statementText;
        return this;
    }

    /** The statement that it executes or is about, which must be prepared where it runs; null for none. */
    public @Nullable PreparedStatement prepared() {
        return prepared;
    }

    /** It is about {@code statement}. */
    public Request about(PreparedStatement statement) {
        prepared = statement;
        cleanup = statement.cleanup();
        return this;
    }

    /** What executing the statement that it prepares will do; null if it prepares none. */
    @Nullable
    Statement prepares() {
        return prepares;
    }

    public Request preparing(Statement meaning) {
        prepares = meaning;
        return this;
    }

    /** It executes and brings the types of its parameters, or needs none. */
    boolean bringsTypes() {
        return bringsTypes;
    }

    public Request bringingTypes(boolean value) {
        bringsTypes = value;
        return this;
    }

    /** Tells whether this is a long statement that names the session's {@code LAST_INSERT_ID()}. */
    boolean usesInsertId() {
        return usesInsertId;
    }

    Request usingInsertId(boolean value) {
        usesInsertId = value;
        return this;
    }

    /** What the leader's proxy answers instead of its engine; null for all else. */
    public @Nullable ProxyStatement forLeadersProxy() {
        return forLeadersProxy;
    }

    public Request forLeadersProxy(ProxyStatement question) {
        forLeadersProxy = question;
        return this;
    }

    /** What a comment in the statement asks for. */
    public ReadHint hint() {
        return hint;
    }

    public Request with(ReadHint asked) {
        hint = asked;
        return this;
    }

    /** The leader has said how far a linearizable read must see. */
    boolean barrierPassed() {
        return barrierPassed;
    }

    void barrierPassed(long seq) {
        barrierPassed = true;
        minSeq = seq;
    }

    /** Everything up to {@code seq}, which its node has acknowledged; only the first call counts. */
    void sees(long seq) {
        if (acknowledgedSeq < 0) {
            acknowledgedSeq = seq;
        }
    }

    /** What it must see at least, on top of what its session must. */
    long minSeq() {
        return Math.max(Math.max(minSeq, acknowledgedSeq), hint.minSeq());
    }

    /** The one connection that can execute it; null if any may do. */
    @Nullable
    Backend only() {
        return only;
    }

    public Request onlyOn(Backend backend) {
        only = backend;
        return this;
    }

    /** Where the long data held for it went. */
    @Nullable
    Backend longDataSentTo() {
        return longDataSentTo;
    }

    void longDataSentTo(Backend backend) {
        longDataSentTo = backend;
    }

    /**
     * The same for the same statement with the same parameters, whichever session sends it; empty for what many send
     * all the time, such as {@code COMMIT}, and where the packet is not here.
     */
    OptionalLong fingerprint() {
        ByteBuf held = packet;
        PreparedStatement about = prepared;
        boolean common =
                switch (statement.kind()) {
                    case BEGIN, COMMIT, ROLLBACK, SAVEPOINT, USE, KILL -> true;
                    case READ, CHANGE, LOAD, SET, UPKEEP, OTHER -> false;
                };
        if (common || held == null || command < 0 || form == null) {
            return OptionalLong.empty();
        }
        int offset = BODY_OFFSET + (about == null ? 0 : STATEMENT_ID_BYTES); // each session has another id
        int length = Math.max(0, held.readableBytes() - offset);
        long hash = ByteBufUtil.hashCode(held.slice(held.readerIndex() + held.readableBytes() - length, length));
        int text = about == null ? command : Arrays.hashCode(about.sql());
        return OptionalLong.of(hash << Integer.SIZE | (text + length & 0xffff_ffffL));
    }

    /** Returns an estimate of the bytes that the session retains if this command succeeds. */
    long retainedBytes() {
        if (prepares != null) {
            return (long) PreparedStatement.OVERHEAD_BYTES
                    + text.length()
                    + (packet == null ? 0 : packet.readableBytes());
        }
        return sql.length()
                + (statement.pins()
                                && statement.leaves().stream()
                                        .anyMatch(pin -> !pin.name().isEmpty())
                        ? SessionPin.retainedBytes(statement.leaves())
                        : 0);
    }

    /** A copy of what follows the command byte; null if the packet is not here. */
    byte @Nullable [] body() {
        ByteBuf held = packet;
        return held == null
                ? null
                : ByteBufUtil.getBytes(held, held.readerIndex() + BODY_OFFSET, held.readableBytes() - BODY_OFFSET);
    }

    /** The proxy sends its text for itself, and this gets the answer; null for a client's command. */
    @Nullable
    Consumer<InternalQuery.Answer> asker() {
        return asker;
    }

    public Request askedBy(Consumer<InternalQuery.Answer> proxy) {
        asker = proxy;
        return this;
    }

    /** The session's default database cannot be chosen: somebody has dropped it, or revoked the right to it. */
    boolean isWithoutDatabase() {
        return withoutDatabase;
    }

    void withoutDatabase() {
        withoutDatabase = true;
    }

    /** What its connection has to execute if it is interrupted. */
    List<String> cleanup() {
        return cleanup;
    }

    void cleanup(List<String> statements) {
        cleanup = statements;
    }

    /** Its text is what the engine is to execute. */
    boolean isRewritten() {
        return rewritten;
    }

    /**
     * Puts another statement in place of the one at the end of the packet.
     *
     * @param oldBytes length of the statement that is there
     * @param sql one character for each byte
     */
    void rewrite(int oldBytes, String sql) {
        ByteBuf held = packet;
        if (held == null) {
            throw new IllegalStateException("a command without its packet cannot be rewritten");
        }
        int kept = held.readableBytes() - oldBytes;
        ByteBuf changed = held.alloc().buffer(kept + sql.length());
        changed.writeBytes(held, held.readerIndex(), kept);
        changed.writeCharSequence(sql, StandardCharsets.ISO_8859_1);
        changed.setMediumLE(0, changed.readableBytes() - Packets.HEADER_BYTES);
        held.release();
        packet = changed;
        rewritten = true;
    }

    /** The packet as it is; null if there is none. */
    public @Nullable ByteBuf packet() {
        return packet;
    }

    /** The local engine refused it because it writes, whatever it looks like. */
    boolean refusedLocally() {
        return refusedLocally;
    }

    void refusedLocally(boolean value) {
        refusedLocally = value;
    }

    /** The packet, the caller's to release, which stays here as well for a second try. */
    @Nullable
    ByteBuf retainedPacket() {
        ByteBuf held = packet;
        return held == null ? null : held.retainedDuplicate();
    }

    /** The packet, the caller's; there is none afterwards. */
    @Nullable
    ByteBuf takePacket() {
        ByteBuf held = packet;
        packet = null;
        return held;
    }

    public void release() {
        ByteBuf held = takePacket();
        if (held != null) {
            held.release();
        }
    }
}

package io.shareddb.proxy.postgresql.session;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.shareddb.engine.backup.RestoreFence;
import io.shareddb.engine.postgresql.server.AlterSystem;
import io.shareddb.engine.postgresql.server.PostgresServer;
import io.shareddb.engine.postgresql.wire.ErrorResponse;
import io.shareddb.engine.postgresql.wire.FrontendMessages;
import io.shareddb.engine.postgresql.wire.MalformedMessageException;
import io.shareddb.engine.postgresql.wire.MessageWriter;
import io.shareddb.proxy.postgresql.link.Link;
import io.shareddb.proxy.postgresql.link.ProxyErrors;
import io.shareddb.proxy.postgresql.node.ProxyNode;
import io.shareddb.proxy.postgresql.sql.CatalogEffects;
import io.shareddb.proxy.postgresql.sql.Effect;
import io.shareddb.proxy.postgresql.sql.Effects;
import io.shareddb.proxy.postgresql.sql.Refusals;
import io.shareddb.proxy.postgresql.sql.SqlStatement;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Sends a batch to one backend, and keeps the queue of expected responses. It prepares statements that the backend
 * lacks. It replaces a refused request with a syntax error, so that the engine aborts the transaction as after any
 * error. Event loop only.
 */
final class RequestSender {
    private static final int MAX_EXPECTED_BYTES = 128 << 10;
    private static final String REFUSED = "shareddb_refused_this_statement";

    private final Session session;
    private final Batch batch;
    private final Backend backend;
    private final Link link;
    private final @Nullable CatalogEffects catalog;
    private final PreparedChanges changes;
    private final CommitGuard guard;
    private final LateGate lateGate;
    private final Deque<Expected> expected = new ArrayDeque<>(8);
    private long expectedBytes;
    private Mode mode = Mode.SENDING;
    private Effects effects = Effects.NONE;
    private @Nullable Request postponed;
    private ByteBuf unsent = Unpooled.EMPTY_BUFFER; // The rest of a buffered body.
    private boolean streaming; // The rest of the body is still in the client's input.
    private @Nullable Expected undescribed; // A Parse whose result type the proxy still has to request.
    private @Nullable SystemChange systemChange; // It belongs to the postponed request.

    private enum Mode {
        SENDING,
        /** The next request depends on the responses so far. */
        DRAINING,
        COPYING,
        /** A request has failed, so the server ignores everything before the next {@code Sync}. */
        SKIPPING
    }

    RequestSender(
            Session session,
            Batch batch,
            Backend backend,
            @Nullable CatalogEffects catalog,
            PreparedChanges changes,
            CommitGuard guard) {
        this.session = session;
        this.batch = batch;
        this.backend = backend;
        this.link = backend.link();
        this.catalog = catalog;
        this.changes = changes;
        this.guard = guard;
        this.lateGate = new LateGate(session, backend);
        if (backend.takeObsoleteUnnamed()) {
            addClose("");
        }
    }

    /** Returns the effects of the statements that have been sent. */
    Effects effects() {
        return effects;
    }

    /** Sends as much as the backend accepts. */
    void send() {
        while (link.hasRoom()) {
            if (unsent.isReadable()) {
                link.output().writeBytes(unsent, Math.min(unsent.readableBytes(), Link.HEAD_BYTES));
                unsent = unsent.isReadable() ? unsent : Unpooled.EMPTY_BUFFER;
            } else if (streaming) {
                link.output().writeBytes(session.client().readTail());
                streaming = session.client().hasTail();
                if (streaming) {
                    return;
                }
            } else if (undescribed != null) {
                Expected parse = undescribed;
                undescribed = null;
                addDescribe(parse);
            } else if (!sendNext()) {
                if (postponed == null) {
                    batch.releaseSent();
                }
                return;
            }
        }
    }

    /** Continues a partly sent message, and returns whether nothing of it remains. */
    boolean finishMessage() {
        if (isWithinMessage()) {
            send();
        }
        return !isWithinMessage();
    }

    private boolean isWithinMessage() {
        return unsent.isReadable() || streaming;
    }

    private boolean sendNext() {
        if (mode == Mode.SKIPPING) {
            if (batch.skipRest()) {
                addSync();
                mode = Mode.SENDING;
            }
            return false;
        }
        if (systemChange != null && !systemChange.isDone()) {
            return false;
        }
        if (mode == Mode.DRAINING || (batch.hasEnded() && mode != Mode.COPYING && postponed == null)) {
            return false;
        }
        if (mode == Mode.SENDING && (expectedBytes > MAX_EXPECTED_BYTES || awaitsOwnResponse())) {
            MessageWriter.begin(link.output(), FrontendMessages.FLUSH).end();
            mode = Mode.DRAINING;
            return false;
        }
        Request request = postponed == null ? batch.next() : postponed;
        postponed = null;
        boolean isNew = systemChange == null; // A finished ALTER SYSTEM only needs its answer.
        if (request != null && isNew && mode != Mode.COPYING && !batch.isComplete() && lateGate.concerns(request)) {
            Request admitted = lateGate.admit(request, statementOf(request), effects);
            postponed = admitted == null ? request : null;
            request = admitted;
        }
        if (request != null && mode == Mode.COPYING) {
            sendCopy(request);
        } else if (request != null && !request.belongsToCopy()) {
            sendRequest(effects.has(Effect.EVADES_QUORUM) ? request.withUnknownSyntax() : request);
        }
        return request != null;
    }

    private SqlStatement statementOf(Request request) {
        if (request.sql() != null) {
            return request.sql();
        }
        Prepared prepared = changes.find(requireNonNull(request.preparedName()));
        return prepared == null ? SqlStatement.UNKNOWN : prepared.sql();
    }

    /**
     * Returns whether the next request must wait. A statement that was prepared again must have its old result type.
     * A {@code Sync} after {@code COPY} counts only if the {@code COPY} fails to start.
     */
    private boolean awaitsOwnResponse() {
        Expected last = expected.peekLast();
        return last != null
                && (postponed != null || (last.sql() != null && last.sql().has(Effect.COPIES_IN)));
    }

    private void sendCopy(Request request) {
        if (request.belongsToCopy()) {
            write(request);
            mode = request.type() == FrontendMessages.COPY_DATA ? Mode.COPYING : Mode.SENDING;
        } else if (request.type() != FrontendMessages.SYNC && request.type() != FrontendMessages.FLUSH) {
            throw new MalformedMessageException("unexpected message " + (char) request.type() + " during COPY");
        } else if (!expected.getFirst().endsBatch()) {
            batch.reopen();
        }
    }

    private void sendRequest(Request request) {
        String name = request.preparedName();
        if (request.refusal() != null) {
            refuse(request, request.refusal());
            return;
        }
        switch (request.type()) {
            case FrontendMessages.PARSE -> sendParse(request, requireNonNull(name));
            case FrontendMessages.BIND, FrontendMessages.DESCRIBE -> sendUse(request, name);
            case FrontendMessages.EXECUTE ->
                sendExecution(request, session.state().portal(requireNonNull(request.portal())));
            case FrontendMessages.QUERY, FrontendMessages.FUNCTION_CALL ->
                sendExecution(request, requireNonNull(request.sql()));
            case FrontendMessages.FLUSH -> {
                lateGate.onFlush();
                write(request);
            }
            default -> {
                if (name != null) {
                    changes.onSent(name, null);
                }
                forward(request, null, null);
            }
        }
    }

    private void sendParse(Request request, String name) {
        Prepared statement = new Prepared(request);
        if (!name.isEmpty()) {
            ErrorResponse error = changes.reserve(statement);
            if (error != null) {
                refuse(request, error);
                return;
            }
            addPlaceholder(name); // The engine reports a duplicate name.
        }
        changes.onSent(name, statement);
        forward(request, statement, null);
        undescribed = name.isEmpty() || session.isPeer() ? null : expected.getLast();
    }

    private void sendUse(Request request, @Nullable String name) {
        if (name != null && prepareAgain(name)) {
            postponed = request;
            return;
        }
        if (name != null && request.portal() != null) {
            Prepared statement = changes.find(name);
            SqlStatement sql = statement == null ? SqlStatement.UNKNOWN : statement.sql();
            session.state().onBind(request.portal(), sql, resolve(sql));
            guard.onExecute(sql.effects().within(Effects.of(Effect.READS))); // The check of a domain runs already.
        }
        forward(request, null, null);
    }

    private void sendExecution(Request request, SqlStatement statement) {
        Effects own = resolve(statement);
        for (String name : statement.preparedNames()) {
            Prepared used = changes.find(name);
            if (used == null || !statement.has(Effect.RUNS_DEFERRED)) {
                addPlaceholder(name);
            } else if (prepareAgain(name)) {
                postponed = request;
                return;
            } else {
                own = own.with(session.state().onStatement(used.sql(), resolve(used.sql())));
            }
        }
        Optional<ErrorResponse> refusal = systemChange == null ? checkAdmission(statement, own) : Optional.empty();
        if (refusal.isPresent()) {
            refuse(request, refusal.get());
            return;
        }
        AlterSystem alterSystem = statement.alterSystem();
        if (alterSystem != null && backend.kind() == Backend.Kind.PRIMARY) {
            alterSystem(request, statement, alterSystem);
            return;
        }
        Effects all = session.state().onStatement(statement, own);
        effects = effects.with(all);
        guard.onExecute(all);
        forward(request, null, statement);
    }

    /**
     * Executes {@code ALTER SYSTEM} once all earlier requests have succeeded. The engine then gets a request without an
     * effect, whose response marks the place of the statement's tag.
     */
    private void alterSystem(Request request, SqlStatement statement, AlterSystem alterSystem) {
        SystemChange change = systemChange;
        if (change == null) {
            postponed = request;
            systemChange = expected.isEmpty() ? new SystemChange(session, alterSystem) : null;
            return;
        }
        systemChange = null;
        Optional<ErrorResponse> error = change.error();
        if (error.isPresent()) {
            refuse(request, error.get());
        } else if (request.endsBatch()) {
            FrontendMessages.query(link.output(), "");
            expect(Expected.of(request, null, statement));
        } else {
            writeForStatement(FrontendMessages.CLOSE, REFUSED);
            expect(Expected.of(request, null, statement));
        }
    }

    private Effects resolve(SqlStatement statement) {
        return catalog == null ? statement.effects() : catalog.of(statement);
    }

    private Optional<ErrorResponse> checkAdmission(SqlStatement statement, Effects resolved) {
        ProxyNode node = session.node();
        if (session.principal().isReadOnly() && statement.has(Effect.ALLOWS_WRITES)) {
            return Optional.of(ProxyErrors.STAYS_READ_ONLY); // Otherwise writes would work only while this node leads.
        }
        if (statement.alterSystem() != null && session.principal().isReadOnly()) {
            return Optional.of(ProxyErrors.LOCAL_ALTER_SYSTEM);
        }
        if (statement.alterSystem() != null
                && (session.state().inTransaction() || effects.has(Effect.LEAVES_BLOCK_OPEN))) {
            return Optional.of(Refusals.ALTER_SYSTEM_IN_BLOCK);
        }
        if (backend.kind() == Backend.Kind.STANDBY && resolved.has(Effect.LOCKS)) {
            return Optional.of(ProxyErrors.LOCAL_LOCK);
        }
        if (backend.kind() == Backend.Kind.STANDBY && resolved.has(Effect.USES_SLOT)) {
            return Optional.of(ProxyErrors.LOCAL_SLOT);
        }
        if (backend.kind() == Backend.Kind.STANDBY
                && resolved.has(Effect.NEEDS_PRIMARY)
                && ReadGate.ofLate(session, statement, effects).isStrong()) {
            return Optional.of(ProxyErrors.NEEDS_LEADER); // Dispatch could not move the session.
        }
        if (backend.kind() == Backend.Kind.PRIMARY && statement.has(Effect.WRITES)) {
            if (node.host().restoreFence().filter(RestoreFence::isClosed).isPresent()
                    && !session.login().user().equals(PostgresServer.METADATA_ROLE)) {
                return Optional.of(ProxyErrors.RESTORING);
            }
            Optional<String> reason = node.host().writeRefusalReason();
            if (reason.isPresent() && statement.has(Effect.NEEDS_SPACE)) {
                return reason.map(ProxyErrors::diskFull);
            }
        }
        return node.poisonQueries().isEmpty()
                ? Optional.empty()
                : node.poisonQueries().checkBlocked(statement.text().hashCode()).map(ProxyErrors::suspectedOfCrashes);
    }

    /** Prepares a statement of the session on this backend. Returns false if that is unnecessary or impossible. */
    private boolean prepareAgain(String name) {
        Prepared statement = changes.missing(name);
        ByteBuf body = statement == null ? null : statement.parseBody();
        if (body == null) {
            return false;
        }
        addClose(name);
        changes.onSent(name, statement);
        write(FrontendMessages.PARSE, body.readableBytes(), body);
        expect(Expected.added(FrontendMessages.PARSE, name, statement));
        undescribed = expected.getLast();
        return true;
    }

    /** Gives the backend an empty statement with this name, for a request that needs only the name to exist. */
    private void addPlaceholder(String name) {
        if (changes.missing(name) != null && !backend.hasName(name)) {
            MessageWriter.begin(link.output(), FrontendMessages.PARSE)
                    .string(name, ISO_8859_1)
                    .string("")
                    .int16(0)
                    .end();
            expect(Expected.added(FrontendMessages.PARSE, name, null));
        }
    }

    private void addDescribe(Expected parse) {
        addForStatement(FrontendMessages.DESCRIBE, requireNonNull(parse.name()), parse.prepared());
    }

    private void addClose(String name) {
        addForStatement(FrontendMessages.CLOSE, name, null);
    }

    private void addForStatement(byte type, String name, @Nullable Prepared statement) {
        writeForStatement(type, name);
        expect(Expected.added(type, name, statement));
    }

    private void writeForStatement(byte type, String name) {
        MessageWriter.begin(link.output(), type)
                .int8(Request.STATEMENT)
                .string(name, ISO_8859_1)
                .end();
    }

    private void addSync() {
        MessageWriter.begin(link.output(), FrontendMessages.SYNC).end();
        expect(Expected.added(FrontendMessages.SYNC, null, null));
    }

    private void refuse(Request request, ErrorResponse error) {
        if (request.endsBatch()) {
            FrontendMessages.query(link.output(), REFUSED);
        } else {
            MessageWriter.begin(link.output(), FrontendMessages.PARSE)
                    .string(REFUSED)
                    .string(REFUSED)
                    .int16(0)
                    .end();
        }
        expect(new Expected(
                request.endsBatch() ? FrontendMessages.QUERY : FrontendMessages.PARSE, true, null, null, null, error));
    }

    private void forward(Request request, @Nullable Prepared prepared, @Nullable SqlStatement sql) {
        write(request);
        expect(Expected.of(request, prepared, sql));
    }

    private void write(Request request) {
        write(request.type(), request.bodyBytes(), request.body());
        streaming = request.isStreamed();
    }

    private void write(byte type, int bodyBytes, ByteBuf body) {
        link.output().writeByte(type).writeInt(bodyBytes + Integer.BYTES);
        unsent = body.duplicate();
    }

    private void expect(Expected response) {
        expected.add(response);
        expectedBytes += response.heapBytes();
    }

    /** Returns the oldest request without a complete response, or null. */
    @Nullable
    Expected oldest() {
        return expected.peekFirst();
    }

    /** Returns the oldest statement that has been sent for execution and has not completed, or null. */
    @Nullable
    SqlStatement oldestStatement() {
        return expected.stream()
                .map(Expected::sql)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    /** Removes and returns the oldest request, whose response is complete. */
    Expected onAnswered() {
        Expected answered = expected.pollFirst();
        if (answered == null) {
            throw new MalformedMessageException("the server has sent a response without a request");
        }
        expectedBytes -= answered.heapBytes();
        if (mode == Mode.DRAINING && expected.isEmpty()) {
            mode = Mode.SENDING;
        }
        return answered;
    }

    /** Fails the request that waits for a statement whose result type has changed. */
    void onResultTypeChanged() {
        if (postponed != null) {
            postponed = Request.refused(postponed.type(), ProxyErrors.RESULT_TYPE_CHANGED);
        }
    }

    void onCopyStarted() {
        if (expected.size() != 1) {
            throw new MalformedMessageException("COPY has started before other requests of the pipeline");
        }
        mode = Mode.COPYING;
    }

    /** Handles the failure of the oldest request. */
    void onError(ErrorResponse error) {
        Expected failed = expected.peekFirst();
        mode = Mode.SENDING;
        if (failed != null && failed.endsBatch()) {
            return;
        }
        if (failed != null && failed.type() == FrontendMessages.CLOSE) {
            batch.onFailed(error); // The leader's proxy has failed the whole batch.
        }
        postponed = null;
        undescribed = null;
        expected.removeIf(request -> request.type() != FrontendMessages.SYNC);
        if (expected.isEmpty()) {
            mode = Mode.SKIPPING;
            if (batch.isExtended()) {
                batch.reopen();
            }
        }
    }
}

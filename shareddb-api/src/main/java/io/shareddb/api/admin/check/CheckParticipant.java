package io.shareddb.api.admin.check;

import io.shareddb.api.admin.Json;
import io.shareddb.api.admin.cluster.ManagementService;
import io.shareddb.engine.admin.Problem;
import io.shareddb.engine.admin.ProblemException;
import io.shareddb.log.io.FailureText;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Handles the requests of a self-check's coordinator. A new session replaces the previous one. Thread-safe. */
public final class CheckParticipant implements AutoCloseable {
    /** The step number of the request that closes a session. */
    static final int CLOSE_SESSION = -1;

    private final Supplier<Optional<CheckedEngine>> engine;
    private final ManagementService service;
    private volatile @Nullable CheckSession session; // Written only under this object's lock.

    /**
     * A request from the coordinator, which repeats it until the step has finished.
     *
     * @param number the step's number within its session, starting at 1
     * @param step the step to run; null to only keep the session alive
     * @param checkedSeq if positive, the request belongs to no session and announces the sequence number up to which
     *     DDL was checked
     */
    public record Call(String session, int number, @Nullable Step step, long checkedSeq) {}

    CheckParticipant(Supplier<Optional<CheckedEngine>> engine, ManagementService service) {
        this.engine = engine;
        this.service = service;
    }

    /**
     * Handles a request, blocking for at most one second. Returns the step's result as JSON, or empty if there is no
     * result yet.
     */
    public Optional<byte[]> handle(Call call) throws InterruptedException {
        if (call.checkedSeq() > 0) {
            engine.get()
                    .ifPresent(checkedEngine -> checkedEngine.pendingDdlChecks().markCheckedUpTo(call.checkedSeq()));
            return Optional.empty();
        }
        Optional<Future<Object>> running = accept(call);
        try {
            return running.isEmpty()
                    ? Optional.empty()
                    : Optional.of(Json.toBytes(running.get().get(1, TimeUnit.SECONDS)));
        } catch (TimeoutException e) {
            return Optional.empty();
        } catch (ExecutionException e) {
            throw new ProblemException(Problem.conflict(FailureText.of(e)));
        }
    }

    private synchronized Optional<Future<Object>> accept(Call call) {
        closeIfInvalid();
        CheckSession current = session;
        if (current == null || !current.id().equals(call.session())) {
            if (call.number() != 1) {
                throw new ProblemException(Problem.conflict("the node's role or leader changed during the self-check"));
            }
            close();
            current = new CheckSession(
                    call.session(),
                    engine.get().orElseThrow(() -> new ProblemException(Problem.conflict("the node has no data"))),
                    service);
            session = current;
            notifyAll();
        }
        current.keepAlive();
        if (call.number() == CLOSE_SESSION) {
            close();
        }
        Step step = call.step();
        return step == null ? Optional.empty() : Optional.of(current.submit(call.number(), step));
    }

    /**
     * Closes the current session if it is no longer valid, and otherwise lets it yield to the statements that it
     * blocks. Call this method several times per second.
     */
    void poll() {
        closeIfInvalid();
        Optional.ofNullable(session).ifPresent(CheckSession::yieldToWaiters);
    }

    /** Blocks while there is no session, and therefore nothing to {@link #poll}. */
    synchronized void awaitSession() throws InterruptedException {
        while (session == null) {
            wait();
        }
    }

    private synchronized void closeIfInvalid() {
        CheckSession current = session;
        if (current != null && !current.isValid()) {
            close();
        }
    }

    @Override
    public synchronized void close() {
        Optional.ofNullable(session).ifPresent(CheckSession::close);
        session = null;
    }
}

package io.shareddb.api.admin.check;

import io.shareddb.api.admin.JsonBytes;
import io.shareddb.api.admin.Problem;
import io.shareddb.api.admin.ProblemException;
import io.shareddb.api.admin.cluster.ManagementService;
import io.shareddb.log.io.FailureText;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Answers the coordinator of a check. A new session replaces the one before. Thread-safe. */
public final class Participant implements AutoCloseable {
    /** The number of the call that ends a session. */
    static final int END = -1;

    private final Supplier<Optional<CheckedEngine>> engine;
    private final ManagementService service;
    private volatile @Nullable CheckSession session; // written under this object's lock

    /**
     * A call, which is repeated until its step is done.
     *
     * @param number of the step in its session, from 1
     * @param step null: only keeps the session alive
     * @param checkedSeq if positive, the call belongs to no session and says how far schema changes were compared
     */
    public record Call(String session, int number, @Nullable Step step, long checkedSeq) {}

    Participant(Supplier<Optional<CheckedEngine>> engine, ManagementService service) {
        this.engine = engine;
        this.service = service;
    }

    /** Blocks for a second at most. Returns the step's result as JSON, or empty while there is none. */
    public Optional<byte[]> answer(Call call) throws InterruptedException {
        if (call.checkedSeq() > 0) {
            engine.get().ifPresent(own -> own.unchecked().checkedUpTo(call.checkedSeq()));
            return Optional.empty();
        }
        Optional<Future<Object>> running = accept(call);
        try {
            return running.isEmpty()
                    ? Optional.empty()
                    : Optional.of(JsonBytes.of(running.get().get(1, TimeUnit.SECONDS)));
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
        }
        current.keepAlive();
        if (call.number() == END) {
            close();
        }
        Step step = call.step();
        return step == null ? Optional.empty() : Optional.of(current.submit(call.number(), step));
    }

    /** Keeps a session out of the way of clients and of a new leader. To be called several times a second. */
    void watch() {
        closeIfInvalid();
        Optional.ofNullable(session).ifPresent(CheckSession::yieldToWaiters);
    }

    private synchronized void closeIfInvalid() {
        CheckSession current = session;
        if (current != null && !current.valid()) {
            close();
        }
    }

    @Override
    public synchronized void close() {
        Optional.ofNullable(session).ifPresent(CheckSession::close);
        session = null;
    }
}

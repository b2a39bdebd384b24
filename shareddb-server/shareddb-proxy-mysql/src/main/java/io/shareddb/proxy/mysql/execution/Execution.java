package io.shareddb.proxy.mysql.execution;

import io.netty.channel.EventLoop;
import io.shareddb.proxy.core.SwitchoverHold;
import io.shareddb.proxy.mysql.backend.Backend;
import io.shareddb.proxy.mysql.command.ClientCommand;
import io.shareddb.proxy.mysql.command.Request;
import io.shareddb.proxy.mysql.reads.ReadBound;
import io.shareddb.proxy.mysql.sql.StateKind;
import io.shareddb.proxy.mysql.state.SessionState;
import io.shareddb.proxy.stats.SessionActivity;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One command that needs a backend, from its arrival to its response. It owns the request, its progress, its deadline
 * and its routing constraints. Event loop only, except for {@link #inFlight}.
 *
 * <pre>
 * Waiting ⇄ Sent → Tracking → Done      A lost or refused command is Waiting again.
 * Waiting ⇄ Resolving                   A command can be cancelled in any state.
 * Waiting → Refused → Done
 * </pre>
 */
public final class Execution {
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private sealed interface Progress {}

    /** The {@link ExecutionSteps} take the command to a backend. */
    private record Waiting() implements Progress {}

    /** A backend has the command, and its response goes to the client. */
    private record Sent(ResponseListener response) implements Progress {}

    /** The command or its transaction was lost, and must not be sent before the log has shown its outcome. */
    private record Resolving() implements Progress {}

    /** A large command has failed, and its client gets the error after it has sent the rest. */
    private record Refused() implements Progress {}

    /** The response is complete, and the proxy reads back the session state. */
    private record Tracking() implements Progress {}

    /** The response was sent, or the command was cancelled. */
    private record Done() implements Progress {}

    /** The progress of a commit's marker. */
    enum Tracing {
        PENDING,
        /** This leader has written the marker. */
        MARKED,
        /** The leader has refused a marker. */
        REFUSED
    }

    /** Receives the timer's events while the command waits to be sent. */
    interface Listener {
        void poll();

        void expired(Execution execution, Duration waited);
    }

    private final Request request;
    private final LongSupplier nanoTime;
    private final SwitchoverHold hold = new SwitchoverHold();
    private final ReadBound bound = new ReadBound();
    private final Set<StateKind> provenValues = EnumSet.noneOf(StateKind.class);
    private long startNanos;
    private volatile Progress progress = new Waiting(); // Monitoring reads the age of a response from other threads.
    private @Nullable ScheduledFuture<?> timer;
    private @Nullable LongAdder waiters; // Counts this command while the timer runs.
    private boolean wasSent;
    private boolean requiresLeader;
    private boolean prefersLeader;
    private boolean refusedLocally;
    private boolean databaseUnavailable;
    private boolean endedBulkMode;
    private Tracing tracing = Tracing.PENDING;
    private long programsVersion;
    private long acknowledgedSeq = -1; // The highest sequence number that the node had acknowledged at the start.
    private @Nullable Backend longDataSentTo;
    private @Nullable Backend locksAnnouncedFor;

    Execution(Request request, LongSupplier nanoTime) {
        this.request = request;
        this.nanoTime = nanoTime;
        this.startNanos = nanoTime.getAsLong();
    }

    Request request() {
        return request;
    }

    /** Returns the progress as the list of sessions shows it. */
    public SessionActivity.Phase activity() {
        if (progress instanceof Sent sent) {
            return sent.response().isHeld() ? SessionActivity.Phase.WAITING_FOR_LOG : SessionActivity.Phase.EXECUTING;
        }
        if (progress instanceof Resolving) {
            return SessionActivity.Phase.WAITING_FOR_LOG;
        }
        return isOpen() ? SessionActivity.Phase.WAITING_FOR_NODE : SessionActivity.Phase.IDLE;
    }

    SwitchoverHold hold() {
        return hold;
    }

    /** Classifies the command for a switchover. */
    SwitchoverHold.Kind holdKind(SessionState state) {
        if (state.inTransaction() || state.pins().hasRecentLock()) {
            return SwitchoverHold.Kind.CONTINUATION;
        }
        return request instanceof ClientCommand command && command.runsStatement()
                ? command.statement().holdKind(state.isAutocommit())
                : SwitchoverHold.Kind.BRIEF;
    }

    public boolean isAdmitted() {
        return hold.isAdmitted() && isOpen();
    }

    /** Returns whether the command still has to be sent. */
    boolean isWaiting() {
        return progress instanceof Waiting;
    }

    /** Returns whether any backend has ever received the command. */
    boolean wasSent() {
        return wasSent;
    }

    /** Returns whether the command has no complete response yet. */
    boolean isOpen() {
        return !(progress instanceof Tracking || progress instanceof Done);
    }

    /** Returns the response while a backend executes the command, and otherwise null. */
    public @Nullable ResponseListener inFlight() {
        return progress instanceof Sent sent ? sent.response() : null;
    }

    /** Records that a backend is executing the command, which must be waiting. */
    void markSent(ResponseListener response) {
        change(Waiting.class, new Sent(response));
        wasSent = true;
    }

    /** Detaches from the response. Late events of that response are dropped, and the command may be sent again. */
    void detachResponse() {
        if (progress instanceof Sent sent) {
            progress = new Waiting();
            sent.response().detach();
        }
    }

    /** Keeps a waiting command from being sent until {@link #resume} is called. */
    void suspend() {
        stopTimer();
        change(Waiting.class, new Resolving());
    }

    void resume() {
        change(Resolving.class, new Waiting());
    }

    /** Keeps a command that has failed from being sent, while its remaining bytes are discarded. */
    void markRefused() {
        detachResponse();
        progress = new Refused();
    }

    private void change(Class<? extends Progress> expected, Progress next) {
        if (!expected.isInstance(progress)) {
            throw new IllegalStateException("progress: " + progress + " (expected: " + expected.getSimpleName() + ")");
        }
        progress = next;
    }

    /** Records that the response is complete. The command is never sent again. */
    void beginTracking() {
        detachResponse();
        progress = new Tracking();
    }

    /** Ends the execution in any state, and releases its packet. Idempotent. */
    void end() {
        stopTimer();
        detachResponse();
        progress = new Done();
        request.release();
    }

    /**
     * Calls {@code listener} once, after the poll interval or at the deadline, whichever is earlier. Has no effect
     * while the timer runs.
     */
    void startTimer(EventLoop loop, Duration timeout, LongAdder waiting, Listener listener) {
        if (timer != null || !isWaiting()) {
            return;
        }
        long remainingNanos = startNanos + timeout.toNanos() - nanoTime.getAsLong();
        waiting.increment();
        waiters = waiting;
        timer = loop.schedule(
                () -> onTimer(timeout, listener),
                Math.max(0, Math.min(remainingNanos, POLL_NANOS)),
                TimeUnit.NANOSECONDS);
    }

    private void onTimer(Duration timeout, Listener listener) {
        timer = null;
        stopTimer();
        if (!isWaiting()) {
            return;
        }
        if (nanoTime.getAsLong() - startNanos >= timeout.toNanos()) {
            listener.expired(this, timeout);
        } else {
            listener.poll();
        }
    }

    void stopTimer() {
        if (timer != null) {
            timer.cancel(false);
            timer = null;
        }
        if (waiters != null) {
            waiters.decrement();
            waiters = null;
        }
    }

    // Routing constraints, which the steps discover.

    /** Returns the time at which the request started to wait for a backend. */
    public long startNanos() {
        return startNanos;
    }

    /**
     * Restarts the wait timer before a retry, so that earlier execution time does not count as waiting for a leader.
     */
    void restartWaitTimer() {
        startNanos = nanoTime.getAsLong();
    }

    /** Returns whether the request must run on the leader, regardless of how its statement is classified. */
    boolean requiresLeader() {
        return requiresLeader;
    }

    void requireLeader() {
        requiresLeader = true;
    }

    /** Returns whether the request must run on the leader for as long as one is known. */
    boolean prefersLeader() {
        return prefersLeader;
    }

    void preferLeader() {
        prefersLeader = true;
    }

    /** Returns the mutable set of lost values that need no further check on the current backend for this command. */
    Set<StateKind> provenValues() {
        return provenValues;
    }

    /** Returns the argument of the first call, so that later DDL does not prolong the wait for stored programs. */
    long requireProgramsVersion(long current) {
        if (programsVersion == 0) {
            programsVersion = current;
            restartWaitTimer(); // A failover may have used up the time before the scan could begin.
        }
        return programsVersion;
    }

    Tracing tracing() {
        return tracing;
    }

    void tracing(Tracing next) {
        tracing = next;
    }

    ReadBound bound() {
        return bound;
    }

    /** Returns the backend whose table locks the followers know of, or null. */
    @Nullable
    Backend locksAnnouncedFor() {
        return locksAnnouncedFor;
    }

    void locksAnnouncedFor(Backend backend) {
        locksAnnouncedFor = backend;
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
        return Math.max(acknowledgedSeq, request.hint().minSeq());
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
     * Returns whether the session's default database cannot be selected, because it was dropped or access to it was
     * revoked.
     */
    boolean isDatabaseUnavailable() {
        return databaseUnavailable;
    }

    void markDatabaseUnavailable() {
        databaseUnavailable = true;
    }

    /** Returns whether the {@link BulkInsertGuard} has run. */
    boolean hasEndedBulkMode() {
        return endedBulkMode;
    }

    void markBulkModeEnded() {
        endedBulkMode = true;
    }

    /** Returns whether the local engine rejected the statement as a write, regardless of its classification. */
    boolean refusedLocally() {
        return refusedLocally;
    }

    void markRefusedLocally() {
        refusedLocally = true;
        requiresLeader = true;
    }
}

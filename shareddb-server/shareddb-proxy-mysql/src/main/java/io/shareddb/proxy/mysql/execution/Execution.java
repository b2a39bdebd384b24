package io.shareddb.proxy.mysql.execution;

import io.shareddb.proxy.mysql.command.ClientCommand;
import io.shareddb.proxy.mysql.command.Request;
import io.netty.channel.EventLoop;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.proxy.core.SwitchoverHold;
import io.shareddb.proxy.mysql.backend.Backend;
import io.shareddb.proxy.mysql.sql.StateKind;
import io.shareddb.proxy.mysql.state.SessionState;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One forwarded command, from its arrival to its response. It owns the request, the phase, the deadline, the routing
 * constraints and the {@link ResponseListener}. {@link ExecutionSteps} advance it until it is sent. A step that
 * completes late finds the execution no longer {@linkplain #isWaiting waiting}, and its result is dropped. Event loop
 * only, except for {@link #inFlight}.
 */
public final class Execution {
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** The phases in their usual order. A command returns to {@code ROUTING} after each step and before a retry. */
    public enum Phase {
        /** The command waits for a leader, an engine or a read index. */
        ROUTING,
        CONNECTING,
        /** The backend receives the session's settings, or catches up with the session's writes. */
        SYNCING,
        /** The backend has the command, and its response goes to the client. */
        STREAMING,
        /** The answer waits for the log, which confirms a commit or proves the outcome of an interrupted command. */
        AWAITING_COMMIT,
        /** The response is complete, and the proxy reads back the session state. */
        TRACKING,
        /** The response was sent, or the command was cancelled. */
        DONE
    }

    /** The progress of a commit's marker. */
    enum Tracing {
        PENDING,
        /** This leader has written the marker. */
        MARKED,
        /** The leader has refused a marker. */
        REFUSED
    }

    /** Receives the result of a step that did not complete immediately. */
    interface StepListener {
        void stepCompleted();

        void stepFailed(ErrPacket error);
    }

    /** Receives the timer's events while the command waits to be sent. */
    interface Listener {
        void poll(Execution execution);

        void expired(Execution execution, Duration waited);
    }

    private final Request request;
    private final LongSupplier nanoTime;
    private final SwitchoverHold hold = new SwitchoverHold();
    private final Set<StateKind> provenValues = EnumSet.noneOf(StateKind.class);
    private long startNanos;
    private Phase phase = Phase.ROUTING;
    private volatile @Nullable ResponseListener inFlight; // Monitoring reads its age from other threads.
    private @Nullable ScheduledFuture<?> timer;
    private @Nullable LongAdder waiters; // Counts this command while the timer runs.
    private boolean requiresLeader;
    private boolean prefersLeader;
    private boolean refusedLocally;
    private boolean databaseUnavailable;
    private boolean readIndexKnown;
    private Tracing tracing = Tracing.PENDING;
    private long programsVersion;
    private long minSeq;
    private long acknowledgedSeq = -1; // The highest sequence number that the node had acknowledged at the start.
    private @Nullable Backend longDataSentTo;

    Execution(Request request, LongSupplier nanoTime) {
        this.request = request;
        this.nanoTime = nanoTime;
        this.startNanos = nanoTime.getAsLong();
    }

    Request request() {
        return request;
    }

    public Phase phase() {
        ResponseListener response = inFlight;
        return response != null && response.isHeld() ? Phase.AWAITING_COMMIT : phase;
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
        return phase == Phase.ROUTING || phase == Phase.CONNECTING || phase == Phase.SYNCING;
    }

    /** Returns whether the command is waiting to be sent or is executing on a backend. */
    boolean isOpen() {
        return phase != Phase.TRACKING && phase != Phase.DONE;
    }

    public @Nullable ResponseListener inFlight() {
        return inFlight;
    }

    /** Enters one of the phases before sending. Has no effect once the command was sent or cancelled. */
    void enterPhase(Phase next) {
        if (isWaiting()) {
            phase = next;
        }
    }

    /** Records that a backend is executing the command. */
    void markSent(ResponseListener response) {
        phase = Phase.STREAMING;
        inFlight = response;
    }

    /** Detaches from the response. Late events of that response are dropped, and the command may be sent again. */
    void detachResponse() {
        ResponseListener response = inFlight;
        if (response != null) {
            inFlight = null;
            response.detach();
            phase = Phase.ROUTING;
        }
    }

    /** Keeps an interrupted command from being sent until {@link #resume} is called. */
    void suspend() {
        stopTimer();
        phase = Phase.AWAITING_COMMIT;
    }

    void resume() {
        phase = Phase.ROUTING;
    }

    /** Records that the response is complete. The command is never sent again. */
    void beginTracking() {
        phase = Phase.TRACKING;
    }

    /** Ends the execution in any phase, and releases its packet. Idempotent. */
    void end() {
        stopTimer();
        detachResponse();
        phase = Phase.DONE;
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
            listener.poll(this);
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
        return Math.max(Math.max(minSeq, acknowledgedSeq), request.hint().minSeq());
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

    /** Returns whether the local engine rejected the statement as a write, regardless of its classification. */
    boolean refusedLocally() {
        return refusedLocally;
    }

    void markRefusedLocally() {
        refusedLocally = true;
        requiresLeader = true;
    }
}

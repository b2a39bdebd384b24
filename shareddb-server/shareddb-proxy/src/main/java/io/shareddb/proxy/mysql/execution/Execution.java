package io.shareddb.proxy.mysql.execution;

import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * One forwarded command, from its arrival to its response. It owns the request, the phase, the deadline and the
 * response in flight. A step that completes late finds the execution no longer {@linkplain #isWaiting waiting}, and its
 * result is dropped. Event loop only, except for {@link #inFlight}.
 */
public final class Execution {
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** The phases in their usual order. A command returns to {@code ROUTING} after each step and before a retry. */
    public enum Phase {
        /** The command waits for a leader, an engine or a read index. */
        ROUTING,
        CONNECTING,
        /** The backend receives the session's settings, or catches up with its writes. */
        SYNCING,
        /** The backend has the command, and its response goes to the client. */
        STREAMING,
        /** The engine has committed, and its OK waits for the log. */
        AWAITING_COMMIT,
        /** The response is complete, and the proxy reads back the session state. */
        TRACKING,
        /** The response was sent, or the command was cancelled. */
        DONE
    }

    /** Receives the timer's events while the command waits to be sent. */
    interface Listener {
        void poll(Execution execution);

        void expired(Execution execution, Duration waited);
    }

    private final Request request;
    private Phase phase = Phase.ROUTING;
    private volatile @Nullable InFlightCommand inFlight; // Monitoring reads its age from other threads.
    private @Nullable ScheduledFuture<?> timer;
    private @Nullable LongAdder waiters; // Counts this command while the timer runs.

    Execution(Request request) {
        this.request = request;
    }

    Request request() {
        return request;
    }

    public Phase phase() {
        InFlightCommand command = inFlight;
        return command != null && command.isHeld() ? Phase.AWAITING_COMMIT : phase;
    }

    /** Returns whether the command still has to be sent. */
    boolean isWaiting() {
        return phase == Phase.ROUTING || phase == Phase.CONNECTING || phase == Phase.SYNCING;
    }

    /** Returns whether the command is waiting to be sent or is executing on a backend. */
    boolean isOpen() {
        return phase != Phase.TRACKING && phase != Phase.DONE;
    }

    public @Nullable InFlightCommand inFlight() {
        return inFlight;
    }

    /** Enters one of the phases before sending. Has no effect once the command was sent or cancelled. */
    void enterPhase(Phase next) {
        if (isWaiting()) {
            phase = next;
        }
    }

    /** Records that a backend is executing the command. */
    void markSent(InFlightCommand command) {
        phase = Phase.STREAMING;
        inFlight = command;
    }

    /** Detaches from the response. Late events of that response are dropped, and the command may be sent again. */
    void detachResponse() {
        InFlightCommand command = inFlight;
        if (command != null) {
            inFlight = null;
            command.detach();
            phase = Phase.ROUTING;
        }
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
        long remainingNanos = request.startNanos() + timeout.toNanos() - System.nanoTime();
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
        if (System.nanoTime() - request.startNanos() >= timeout.toNanos()) {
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
}

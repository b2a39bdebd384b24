package io.shareddb.log.raft;

import io.microraft.exception.RaftNodeFatalException;
import io.microraft.executor.RaftNodeExecutor;
import io.microraft.impl.state.LeadershipTransferState;
import io.microraft.impl.task.HeartbeatTask;
import io.microraft.impl.task.LeaderElectionTimeoutTask;
import io.microraft.impl.task.TransferLeadershipTask;
import io.shareddb.log.transport.LogThread;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs MicroRaft's tasks in order on the log thread, and scales time so that one MicroRaft second equals one heartbeat.
 *
 * <p>MicroRaft submits every message and call to its executor as a task. {@link #runInline} runs that task immediately,
 * so that conditions checked before the call still hold and the queue is bypassed. Any further tasks that the inline
 * task submits are queued as usual, because a leader's flush must run after everything queued before it.
 */
final class RaftThread implements RaftNodeExecutor {
    private final LogThread thread;
    private final long heartbeatNanos;
    private final BiConsumer<Runnable, Duration> electionTimer;
    private final Supplier<@Nullable LeadershipTransferState> currentTransfer;
    private final Runnable tick;
    private final Runnable afterTask;
    private boolean runNextInline;
    private @Nullable Runnable inlineTask;
    private boolean stopped;

    /**
     * Creates the executor.
     *
     * @param electionTimer schedules the timeout of a candidacy, after a delay in real time
     * @param currentTransfer supplies the leadership transfer that is in progress
     * @param tick runs once per heartbeat, together with MicroRaft's own periodic task, which saves a wake-up
     * @param afterTask runs after every queued task
     */
    RaftThread(
            LogThread thread,
            Duration heartbeat,
            BiConsumer<Runnable, Duration> electionTimer,
            Supplier<@Nullable LeadershipTransferState> currentTransfer,
            Runnable tick,
            Runnable afterTask) {
        this.currentTransfer = currentTransfer;
        this.thread = thread;
        this.heartbeatNanos = heartbeat.toNanos();
        this.electionTimer = electionTimer;
        this.tick = tick;
        this.afterTask = afterTask;
    }

    /** Stops running tasks, including those that are already queued. */
    void stop() {
        stopped = true;
    }

    /** Invokes {@code call}, which submits one task, and runs that task before returning. */
    <T> T runInline(Supplier<T> call) {
        runNextInline = true;
        T result;
        try {
            result = call.get();
        } finally {
            runNextInline = false;
        }
        Runnable task = inlineTask;
        inlineTask = null;
        if (task != null && !stopped) {
            runTask(task);
        }
        return result;
    }

    @Override
    public void execute(Runnable task) {
        if (runNextInline) {
            runNextInline = false;
            inlineTask = task;
        } else {
            thread.execute(() -> run(task));
        }
    }

    @Override
    public void submit(Runnable task) {
        execute(task);
    }

    @Override
    public void schedule(Runnable task, long delay, TimeUnit unit) {
        Duration realDelay = Duration.ofNanos((long) (unit.toNanos(delay) / 1e9 * heartbeatNanos));
        if (task instanceof HeartbeatTask) { // The task schedules itself again, in every role.
            thread.schedule(() -> runHeartbeat(task), realDelay);
        } else if (task instanceof LeaderElectionTimeoutTask) {
            electionTimer.accept(() -> runTask(task), realDelay);
        } else if (task.getClass().getNestHost() == TransferLeadershipTask.class) { // The task is a lambda.
            LeadershipTransferState transfer = currentTransfer.get();
            thread.schedule(() -> retry(transfer, task), realDelay);
        } else {
            thread.schedule(() -> run(task), realDelay);
        }
    }

    private void runHeartbeat(Runnable task) {
        run(task);
        run(tick);
    }

    /** Skips the retry of a transfer that has ended, because MicroRaft would log an error or disturb a later one. */
    private void retry(@Nullable LeadershipTransferState transfer, Runnable task) {
        if (Objects.equals(transfer, currentTransfer.get())) {
            run(task);
        }
    }

    private void run(Runnable task) {
        if (!stopped) {
            runTask(task);
            afterTask.run();
        }
    }

    /**
     * Runs code that may make MicroRaft write. MicroRaft rethrows a failure of the store, which has already stopped the
     * log and reported the cause.
     */
    void runTask(Runnable task) {
        try {
            task.run();
        } catch (RaftNodeFatalException e) {
            if (!stopped) {
                throw e;
            }
        }
    }
}

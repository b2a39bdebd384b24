package io.shareddb.engine.mysql.scratch;

import io.netty.channel.EventLoopGroup;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.EngineState;
import io.shareddb.engine.backup.ScratchInstance.HistoryRange;
import io.shareddb.engine.backup.TaskContext;
import io.shareddb.engine.check.AppliedDdl;
import io.shareddb.engine.mysql.admin.EventStates;
import io.shareddb.engine.mysql.admin.GlobalVariables;
import io.shareddb.engine.mysql.client.AdminSession;
import io.shareddb.engine.mysql.flavor.EngineAccess;
import io.shareddb.engine.mysql.flavor.MySqlAdministration;
import io.shareddb.engine.mysql.flavor.MySqlFlavor;
import io.shareddb.engine.mysql.history.TransactionDecoder;
import io.shareddb.engine.mysql.relay.BinlogServer;
import io.shareddb.engine.mysql.relay.RelayConfig;
import io.shareddb.engine.mysql.relay.ReplicaProgress;
import io.shareddb.log.history.ReadableHistory;
import io.shareddb.log.history.TransactionCursor;
import io.shareddb.log.history.TransactionRecord;
import io.shareddb.log.io.DaemonThreads;
import io.shareddb.log.io.EventLoops;
import io.shareddb.log.position.EnginePosition;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replays transactions into an engine outside the cluster through the engine's own applier, as on a follower. The
 * calling thread reads no log file, so it can safely be interrupted.
 */
public record LogReplay(HistoryRange range) {
    private static final Logger log = LoggerFactory.getLogger(LogReplay.class);
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(5);
    private static final int MAX_RECORD_BYTES = 4096;
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    /**
     * Replays the transactions and blocks until the engine has applied exactly those of the range.
     *
     * @param progress periodically receives the sequence number of the last transaction sent to the engine
     */
    void replayInto(ScratchEngine scratch, TaskContext taskContext, LongConsumer progress) throws IOException {
        EnginePosition from = scratch.flavor().parsePosition(range.from());
        Map<String, String> eventStates;
        try (AdminSession session = AdminSession.open(scratch.access().administration())) {
            eventStates = EventStates.currentStates(session);
        }
        MySqlAdministration engine = scratch.flavor().administer(scratch.access());
        if (!engine.state().applied().equals(from)) { // Unlike a snapshot, a dump has no position.
            engine.assumePosition(from);
        }
        apply(scratch.flavor(), scratch.access(), taskContext, progress);
        scratch.execute("SET GLOBAL read_only=0");
        try (AdminSession session = AdminSession.open(scratch.access().administration())) {
            EventStates.restore(
                    scratch.access(),
                    session,
                    () -> CompletableFuture.supplyAsync(
                                    () -> replayEventStates(eventStates, from),
                                    task -> DaemonThreads.start("replay", task))
                            .join());
        }
    }

    /** Replays the transactions into an engine that is at the start of the range, and leaves it read-only. */
    public void apply(MySqlFlavor flavor, EngineAccess access, TaskContext taskContext, LongConsumer progress)
            throws IOException {
        MySqlAdministration engine = flavor.administer(access);
        BoundedApplier applier = new BoundedApplier(engine, access, range.toSeq(), range.ddlListener());
        EventLoopGroup loop = EventLoops.start(1, "replay");
        try (BinlogServer relay = new BinlogServer(
                RelayConfig.onLoopback(), flavor, range.history(), applier, loop, new SecureRandom())) {
            var _ = engine.prepareForDdl(0); // The first rows already need the time zone that a snapshot records.
            engine.follow(relay.address(), flavor.parsePosition(range.from()));
            try (AdminSession session = AdminSession.open(access.administration())) {
                session.execute("SET GLOBAL innodb_flush_log_at_trx_commit=0");
            }
            while (!engine.awaitApplied(range.to(), POLL_INTERVAL)) {
                taskContext.report("replaying the transaction history up to transaction " + range.toSeq());
                progress.accept(relay.lastSentSeq());
                EngineState state = applier.state();
                if (!state.following()) {
                    throw new EngineException("cannot replay the transaction history after "
                            + state.applied().text() + ": "
                            + state.followError().orElse("the applier stopped"));
                }
            }
            engine.stopFollowing();
        } finally {
            var _ = loop.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        }
    }

    /**
     * Applies the leader's status records of scheduled events to {@code states}, because a scratch engine does not
     * replicate the table that stores them. The leader records a change in the following transaction, so this method
     * reads one transaction beyond the target.
     */
    private Map<String, String> replayEventStates(Map<String, String> states, EnginePosition start) {
        ReadableHistory history = range.history();
        long last = Math.min(range.toSeq() + 1, history.committed().seq());
        long first = history.resolve(start).nextSeq();
        try (TransactionCursor cursor = history.read(first)) {
            for (long seq = first; seq <= last; seq++) {
                TransactionRecord next = Objects.requireNonNull(cursor.next(READ_TIMEOUT), "a committed transaction");
                TransactionDecoder.read(next, MAX_RECORD_BYTES, (table, change) -> {
                    if (table.name().equals("mysql." + GlobalVariables.TABLE_NAME)) {
                        Optional.ofNullable(change.before())
                                .ifPresent(row -> states.remove(String.valueOf(row.get(0))));
                        Optional.ofNullable(change.after())
                                .ifPresent(row -> states.put(String.valueOf(row.get(0)), String.valueOf(row.get(1))));
                    }
                });
            }
            return states;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new EngineException("interrupted while reading the status of scheduled events", e);
        }
    }

    /** Stops the relay from sending any transaction after {@code lastSeq}. */
    private record BoundedApplier(
            MySqlAdministration engine, EngineAccess access, long lastSeq, Consumer<AppliedDdl> ddlListener)
            implements ReplicaProgress {
        @Override
        public boolean awaitApplied(EnginePosition position, Duration timeout) {
            return engine.awaitApplied(position, timeout);
        }

        @Override
        public void beforeSending(AppliedDdl ddl) {
            ddlListener.accept(ddl);
            if (!ddl.reproducible()) {
                log.warn(
                        "a replayed schema change may compute other rows than it did on the leader;"
                                + " a backup from after the change has the exact rows: seq={} tables={}",
                        ddl.seq(),
                        ddl.tables());
            }
        }

        @Override
        public synchronized long prepareForDdl(long variablesVersion) {
            return engine.prepareForDdl(variablesVersion);
        }

        /**
         * Returns the engine's state. Synchronization ensures that it is never read while the applier is restarting.
         */
        synchronized EngineState state() {
            return engine.state();
        }

        @Override
        public boolean awaitAdmission(long seq, Duration timeout) throws InterruptedException {
            if (seq > lastSeq) {
                TimeUnit.NANOSECONDS.sleep(timeout.toNanos()); // Wait as if the history ended here.
            }
            return seq <= lastSeq;
        }
    }
}

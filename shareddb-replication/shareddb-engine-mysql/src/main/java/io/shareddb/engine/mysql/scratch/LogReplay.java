package io.shareddb.engine.mysql.scratch;

import io.netty.channel.EventLoopGroup;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.EngineState;
import io.shareddb.engine.backup.ScratchInstance.HistoryRange;
import io.shareddb.engine.backup.TaskContext;
import io.shareddb.engine.check.AppliedDdl;
import io.shareddb.engine.mysql.admin.EventStates;
import io.shareddb.engine.mysql.admin.GlobalVariables;
import io.shareddb.engine.mysql.author.StandIn;
import io.shareddb.engine.mysql.client.AdminSession;
import io.shareddb.engine.mysql.flavor.EngineAccess;
import io.shareddb.engine.mysql.flavor.MySqlAdministration;
import io.shareddb.engine.mysql.flavor.MySqlFlavor;
import io.shareddb.engine.mysql.relay.BinlogServer;
import io.shareddb.engine.mysql.relay.RelayConfig;
import io.shareddb.engine.mysql.relay.ReplicaProgress;
import io.shareddb.log.io.EventLoops;
import io.shareddb.log.position.EnginePosition;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;

/**
 * Replays transactions into an engine outside the cluster through the engine's own applier, as on a follower. The
 * calling thread reads no log file, so it can safely be interrupted.
 */
public record LogReplay(HistoryRange range) {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    /**
     * Replays the transactions and blocks until the engine has applied exactly those of the range.
     *
     * @param cluster an engine of the cluster
     * @param progress periodically receives the sequence number of the last transaction sent to the engine
     */
    void replayInto(ScratchEngine scratch, EngineAccess cluster, TaskContext taskContext, LongConsumer progress)
            throws IOException {
        EnginePosition from = scratch.flavor().parsePosition(range.from());
        Map<String, String> eventStates;
        try (AdminSession session = AdminSession.open(scratch.access().administration())) {
            eventStates = EventStates.currentStates(session);
        }
        MySqlAdministration engine = scratch.flavor().administer(scratch.access());
        if (!engine.state().applied().equals(from)) { // Unlike a snapshot, a dump has no position.
            engine.assumePosition(from);
        }
        RecordedChanges recorded = RecordedChanges.read(range, from);
        try (AdminSession live = AdminSession.open(cluster.administration())) {
            if (live.value("SELECT 0 /*!80016 + @@partial_revokes */").equals("1")) {
                scratch.execute("SET GLOBAL partial_revokes=ON"); // The names in the authors' grants are no patterns.
            }
        }
        apply(scratch.flavor(), scratch.access(), recorded, Optional.of(cluster), taskContext, progress);
        // The engine's own accounts need patterns.
        scratch.execute("SET GLOBAL read_only=0 /*!80016 , GLOBAL partial_revokes=OFF */");
        try (AdminSession session = AdminSession.open(scratch.access().administration())) {
            EventStates.restore(scratch.access(), session, () -> recorded.applyTo(eventStates, 0, Long.MAX_VALUE));
        }
    }

    /** Replays the transactions into an engine that is at the start of the range, and leaves it read-only. */
    public void apply(MySqlFlavor flavor, EngineAccess access, TaskContext taskContext, LongConsumer progress)
            throws IOException {
        RecordedChanges none = new RecordedChanges(List.of()); // The engine replicates all tables.
        apply(flavor, access, none, Optional.empty(), taskContext, progress);
    }

    private void apply(
            MySqlFlavor flavor,
            EngineAccess access,
            RecordedChanges recorded,
            Optional<EngineAccess> accountHolder,
            TaskContext taskContext,
            LongConsumer progress)
            throws IOException {
        MySqlAdministration engine = flavor.administer(access);
        BoundedApplier applier = new BoundedApplier(engine, access, range, recorded, accountHolder);
        EventLoopGroup loop = EventLoops.start(1, "replay");
        try (BinlogServer relay = new BinlogServer(
                RelayConfig.onLoopback(), flavor, range.history(), applier, loop, new SecureRandom())) {
            var _ = engine.prepareForDdl(0); // The first rows already need the variables that a backup records.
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
            taskContext.report("finishing the replay"); // The caller may refuse the last statement.
            engine.stopFollowing();
        } finally {
            var _ = loop.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        }
        try (AdminSession session = AdminSession.open(access.administration())) {
            StandIn.dropAll(session);
        }
    }

    /** Stops the relay at the end of the range, and passes on the changes of global variables. Thread-safe. */
    private static final class BoundedApplier implements ReplicaProgress {
        private final MySqlAdministration engine;
        private final EngineAccess access;
        private final HistoryRange range;
        private final RecordedChanges recorded;
        private final Optional<EngineAccess> accountHolder;
        private volatile long admittedSeq;
        private long recordedSeq; // Guarded by this.

        BoundedApplier(
                MySqlAdministration engine,
                EngineAccess access,
                HistoryRange range,
                RecordedChanges recorded,
                Optional<EngineAccess> accountHolder) {
            this.engine = engine;
            this.access = access;
            this.range = range;
            this.recorded = recorded;
            this.accountHolder = accountHolder;
        }

        @Override
        public EngineAccess access() {
            return access;
        }

        @Override
        public boolean awaitApplied(EnginePosition position, Duration timeout) {
            return engine.awaitApplied(position, timeout);
        }

        @Override
        public Optional<EngineAccess> accountHolder() {
            return accountHolder;
        }

        @Override
        public void beforeSending(AppliedDdl ddl) {
            range.ddlListener().accept(ddl);
        }

        @Override
        public synchronized long prepareForDdl(long variablesVersion) {
            long seq = Math.max(recordedSeq, admittedSeq);
            Map<String, String> changed = recorded.applyTo(Map.of(), recordedSeq, seq);
            if (!changed.isEmpty()) {
                try (AdminSession session = AdminSession.open(access.administration())) {
                    session.execute("SET GLOBAL read_only=0"); // MySQL would refuse even the operator's write.
                    GlobalVariables.recordForReplay(session, changed);
                }
            }
            recordedSeq = seq;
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
            if (seq > range.toSeq()) {
                TimeUnit.NANOSECONDS.sleep(timeout.toNanos()); // Wait as if the history ended here.
                return false;
            }
            admittedSeq = seq;
            return true;
        }
    }
}

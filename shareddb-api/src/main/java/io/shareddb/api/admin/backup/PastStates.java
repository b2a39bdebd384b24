package io.shareddb.api.admin.backup;

import io.shareddb.api.admin.backup.store.Backup;
import io.shareddb.api.admin.backup.store.StoredBackup;
import io.shareddb.engine.mysql.dump.Account;
import io.shareddb.engine.mysql.dump.DumpException;
import io.shareddb.engine.mysql.dump.TableChecksum;
import io.shareddb.engine.mysql.scratch.ClusterContext;
import io.shareddb.engine.mysql.scratch.DumpLoader;
import io.shareddb.engine.mysql.scratch.LogReplay;
import io.shareddb.engine.mysql.scratch.ScratchEngine;
import io.shareddb.protocol.auth.Digests;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Builds point-in-time instances in a bounded number of scratch engines. Thread-safe; methods block. */
final class PastStates implements AutoCloseable {
    static final int MAX_ENGINES = 5;

    private static final Logger log = LoggerFactory.getLogger(PastStates.class);

    private final Timeline timeline;
    private final BackupHost host;
    private final Semaphore free = new Semaphore(MAX_ENGINES);
    private final Set<ScratchEngine> running = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;

    PastStates(Timeline timeline) {
        this.timeline = timeline;
        this.host = timeline.host();
    }

    /** Builds a writable instance that the caller owns. Falls back to an older backup if a backup cannot be loaded. */
    PastState build(RestorePoint point, Job job) throws IOException, InterruptedException {
        try {
            return buildOnce(point, job);
        } catch (DumpException e) {
            RestorePoint other = timeline.withOlderBase(point).orElseThrow(() -> e);
            log.warn("skipping a backup that cannot be loaded for {}: {}", point.label(), e.getMessage());
            return build(other, job);
        }
    }

    private PastState buildOnce(RestorePoint point, Job job) throws IOException, InterruptedException {
        if (!point.canBeBuilt()) {
            throw Timeline.notCovered("no backup and transaction history cover " + point.label());
        }
        job.workspace().report("Starting a scratch engine");
        ScratchEngine engine = start();
        try {
            if (closed) {
                throw new InterruptedIOException("this node is shutting down");
            }
            PastState state = point.base().isPresent()
                    ? load(point.base().get(), engine, job)
                    : new PastState(engine, List.of(), Optional.empty(), () -> stop(engine));
            if (point.replay().isPresent()) {
                LogReplay replay = point.replay().get();
                long from =
                        point.base().map(base -> Timeline.seqOf(base.backup())).orElse(0L);
                Account.all(host.engine().access().administration()).forEach(engine::addDefiner);
                replay.into(
                        engine,
                        job.workspace(),
                        seq -> job.percent(100.0 * (seq - from) / (replay.toSeq() - from + 1)));
            }
            return state;
        } catch (IOException | RuntimeException e) {
            stop(engine);
            throw e;
        }
    }

    private PastState load(StoredBackup stored, ScratchEngine engine, Job job) throws IOException {
        Backup backup = stored.manifest();
        boolean own = backup.kind() != Backup.Kind.uploaded;
        MessageDigest digest = Digests.newSha256();
        InputStream file = stored.open(0, backup.bytes(), offset -> job.percent(100.0 * offset / backup.bytes()));
        Optional<String> note;
        try (InputStream sql = host.settings().codec().decode(new DigestInputStream(file, digest))) {
            note = (own
                            ? DumpLoader.ofOwnDump(engine)
                            : DumpLoader.ofUpload(engine, new ClusterContext(() -> host.engine()
                                    .access()
                                    .administration())))
                    .load(sql, backup.database(), job.workspace());
        } catch (DumpException e) {
            throw new DumpException((own ? backup.file() : backup.name()) + ": " + e.getMessage(), e);
        }
        if (!HexFormat.of().formatHex(digest.digest()).equals(backup.sha256())) {
            throw new DumpException(backup.file() + " does not match its manifest");
        }
        List<TableChecksum> tables = engine.checksums(job.workspace());
        Map<List<String>, TableChecksum> found = tables.stream()
                .collect(Collectors.toMap(table -> List.of(table.database(), table.name()), table -> table));
        for (TableChecksum table : backup.tables()) {
            TableChecksum loaded = found.get(List.of(table.database(), table.name()));
            if (own && (loaded == null || !table.isConfirmedBy(loaded))) {
                throw new DumpException(backup.file() + ": the rows of " + table.database() + "." + table.name()
                        + " differ from the manifest");
            }
        }
        return new PastState(engine, tables, note, () -> stop(engine));
    }

    private ScratchEngine start() throws IOException, InterruptedException {
        ScratchEngine.Program program = host.scratchProgram();
        if (!free.tryAcquire()) {
            throw new IOException(
                    "this node already runs " + MAX_ENGINES + " scratch engines; delete a branch or retry later");
        }
        try {
            ScratchEngine engine = ScratchEngine.start(program, host.scratchDirectory());
            running.add(engine);
            return engine;
        } catch (IOException | InterruptedException | RuntimeException e) {
            free.release();
            throw e;
        }
    }

    private void stop(ScratchEngine engine) {
        engine.close();
        if (running.remove(engine)) {
            free.release();
        }
    }

    /** Stops all scratch engines, and waits up to ten seconds for those that are still starting. */
    @Override
    public void close() {
        closed = true;
        running.forEach(this::stop);
        try {
            boolean unused = free.tryAcquire(MAX_ENGINES, 10, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}

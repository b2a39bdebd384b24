package io.shareddb.engine.postgresql.managed;

import com.github.luben.zstd.ZstdInputStream;
import com.github.luben.zstd.ZstdOutputStream;
import io.shareddb.engine.managed.ChildProcess;
import io.shareddb.engine.managed.EngineFiles;
import io.shareddb.engine.postgresql.process.ServerHome;
import io.shareddb.engine.postgresql.replication.BaseBackup;
import io.shareddb.engine.postgresql.wal.DataImage;
import io.shareddb.engine.postgresql.wal.WalPiece;
import io.shareddb.engine.postgresql.wal.WalPosition;
import io.shareddb.engine.snapshot.PhysicalReplica;
import io.shareddb.engine.snapshot.ProgressInput;
import io.shareddb.engine.snapshot.SnapshotProgress;
import io.shareddb.engine.snapshot.SnapshotSource;
import io.shareddb.log.history.TransactionRecord;
import io.shareddb.log.io.Folders;
import io.shareddb.log.position.EnginePosition;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.commons.io.input.CloseShieldInputStream;
import org.apache.commons.io.output.CloseShieldOutputStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Supplies and replaces the files of a node's engine. Thread-safe. A snapshot between nodes has this form:
 *
 * <pre>
 * skippable zstd frames, while the source prepares
 * zstd frame with a checksum: i64 estimated size of the archive, big endian | archive of {@link BaseBackup}
 * </pre>
 */
final class ReplicaFiles implements PhysicalReplica {
    private static final Logger log = LoggerFactory.getLogger(ReplicaFiles.class);

    /** An empty frame that decoders ignore; see RFC 8878, section 3.1.2. */
    private static final byte[] SKIPPABLE_FRAME = {0x50, 0x2a, 0x4d, 0x18, 0, 0, 0, 0};

    private final ServerHome home;
    private final Staging staging;
    private final Path socket;
    private final CommittedWal committed;
    private final Supplier<PostgresEngine> engine;

    ReplicaFiles(ServerHome home, Path socket, CommittedWal committed, Supplier<PostgresEngine> engine) {
        this.home = home;
        this.staging = new Staging(home);
        this.socket = socket;
        this.committed = committed;
        this.engine = engine;
    }

    @Override
    public SnapshotSource source() {
        return (out, progress) -> {
            PostgresEngine source = engine.get();
            try (BaseBackup backup = startBackup(out, progress);
                    OutputStream compressed =
                            new ZstdOutputStream(CloseShieldOutputStream.wrap(out), 1).setChecksum(true)) {
                new DataOutputStream(compressed).writeLong(backup.estimatedBytes());
                return backup.writeTar(compressed, source::requireCommitted);
            }
        };
    }

    /** Keeps the receiver waiting during the initial checkpoint, whose duration depends on the size of the cache. */
    private BaseBackup startBackup(OutputStream out, Consumer<SnapshotProgress> progress) throws IOException {
        return BaseBackup.start(
                socket, home.data(), percent -> progress.accept(new SnapshotProgress("files", percent, 0, 0)), () -> {
                    out.write(SKIPPABLE_FRAME);
                    out.flush();
                });
    }

    @Override
    public EnginePosition receive(InputStream in, Consumer<SnapshotProgress> progress) throws IOException {
        try (DataInputStream archive = new DataInputStream(new ZstdInputStream(CloseShieldInputStream.wrap(in)))) {
            long estimatedBytes = archive.readLong();
            InputStream observed = new ProgressInput(
                    archive,
                    bytes -> progress.accept(
                            new SnapshotProgress("files", Math.min(100, 100.0 * bytes / estimatedBytes), 0, bytes)));
            return BaseBackup.extract(observed, staging.clear());
        } catch (IOException e) {
            Folders.delete(staging.path()); // The disk may be full.
            throw e;
        }
    }

    @Override
    public void install() {
        EngineFiles.run("cannot replace " + home.data(), staging::install);
    }

    @Override
    public boolean isImage(long seq) {
        return EngineFiles.call("cannot read transaction " + seq, () -> {
            Optional<TransactionRecord> transaction = committed.transaction(seq);
            return transaction.isPresent() && WalPiece.open(transaction.get()).isEmpty();
        });
    }

    @Override
    public void stageImage(long seq) {
        EngineFiles.run(
                "cannot extract transaction " + seq,
                () -> DataImage.extract(committed.transaction(seq).orElseThrow(), staging.clear()));
    }

    /** Refuses a timeline that the history lacks, because {@code pg_rewind} cannot tell it from its twin. */
    @Override
    public boolean canRewind(EnginePosition position) {
        return home.programs().has(Rewind.PROGRAM)
                && committed.forkOf(WalPosition.of(position)).isPresent();
    }

    @Override
    public void stageRewound(Tunnel leader) throws IOException {
        long startNanos = System.nanoTime();
        if (!engine.get().stop(ChildProcess.UNLIMITED)) {
            throw new IOException("the engine did not shut down cleanly");
        }

        WalPosition position = new Rewind(home, committed).run(staging.path(), leader);
        log.info("engine rewound: position={} after={}ms", position, (System.nanoTime() - startNanos) / 1_000_000);
    }

    @Override
    public Path tunnelTarget() {
        return socket;
    }
}

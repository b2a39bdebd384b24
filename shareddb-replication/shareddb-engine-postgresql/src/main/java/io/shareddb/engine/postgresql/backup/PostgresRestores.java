package io.shareddb.engine.postgresql.backup;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.backup.RestoreEngine;
import io.shareddb.engine.backup.RestoreException;
import io.shareddb.engine.backup.ScratchInstance;
import io.shareddb.engine.backup.TaskContext;
import io.shareddb.engine.postgresql.managed.ManagedPostgres;
import io.shareddb.engine.postgresql.metadata.PostgresMetadata;
import io.shareddb.engine.postgresql.process.Postmaster;
import io.shareddb.engine.postgresql.replication.WalCapture;
import io.shareddb.engine.postgresql.server.PostgresServer;
import io.shareddb.engine.postgresql.server.Sql;
import io.shareddb.engine.postgresql.wal.DataImage;
import io.shareddb.engine.postgresql.wal.Timeline;
import io.shareddb.engine.postgresql.wal.WalPosition;
import java.io.IOException;
import java.io.InputStream;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import org.postgresql.PGConnection;
import org.postgresql.copy.PGCopyInputStream;

/**
 * Restores the cluster by appending the files of a scratch server to the log, as one {@link DataImage}. The restore
 * commits atomically with that transaction. Each node then installs the image and restarts its engine. Thread-safe.
 */
public final class PostgresRestores implements RestoreEngine {
    private static final String ONLY_EVERYTHING =
            "PostgreSQL restores all databases at once. To restore one database or table, create a branch and copy"
                    + " the data from it with pg_dump.";
    private static final List<String> CHANGES = List.of("Replace all databases and roles");
    private static final List<String> WARNINGS = List.of(
            "Roles and passwords also return to the earlier state. API tokens, secrets and the audit log are kept.",
            "Every engine restarts, which ends the open transactions.");

    private final Cluster cluster;

    public PostgresRestores(Cluster cluster) {
        this.cluster = cluster;
    }

    @Override
    public Plan planRestore(ScratchInstance source, List<String> only, boolean exact, TaskContext taskContext) {
        return new Plan() {
            @Override
            public RestorePreview preview() throws IOException {
                List<String> obstacles = only.isEmpty() ? List.of() : List.of(ONLY_EVERYTHING);
                long bytes = databaseBytes((ScratchServer) source);
                return new RestorePreview(List.of(), CHANGES, false, obstacles, WARNINGS, bytes);
            }

            @Override
            public RestoreResult apply(TaskContext.Listener beforeCommit) throws IOException {
                if (!only.isEmpty()) {
                    throw new RestoreException(RestoreException.Outcome.NOT_APPLIED, new IOException(ONLY_EVERYTHING));
                }
                long seq = restore((ScratchServer) source, taskContext, beforeCommit);
                awaitNextLeader(seq);
                return new RestoreResult(seq - 1, seq, List.of(), CHANGES, List.of());
            }
        };
    }

    private static long databaseBytes(ScratchServer source) throws IOException {
        try (Connection connection = source.server().connect(PostgresServer.METADATA_DATABASE)) {
            return Long.parseLong(Sql.value(connection, "SELECT sum(pg_database_size(oid)) FROM pg_database"));
        } catch (SQLException e) {
            throw new IOException("cannot read the size of the databases: " + e.getMessage(), e);
        }
    }

    /** Appends the image, and returns its sequence number. */
    private long restore(ScratchServer source, TaskContext taskContext, TaskContext.Listener beforeCommit)
            throws IOException {
        ManagedPostgres engine = (ManagedPostgres) cluster.engine().get();
        WalCapture capture = engine.capture().orElseThrow(() -> new IOException("this node is not the leader"));
        // The timeline cannot change for as long as the capture stays open.
        Timeline current =
                WalPosition.of(cluster.history().committed().position()).timeline();
        AtomicReference<RestoreException.Outcome> outcome = new AtomicReference<>(RestoreException.Outcome.NOT_APPLIED);
        try (ScratchServer image = source.copyAfter(current, taskContext)) {
            capture.requireOpen();
            cluster.fence().setApplying(true);
            try {
                capture.stopStream();
                copyMetadata(engine, image.server());
                capture.appendImage(image.data(), image.shutDown(), fragment -> {
                    taskContext.report("Sending the data files to the other nodes");
                    if (fragment.last()) {
                        beforeCommit.onProgress("Restarting the engines");
                        outcome.set(RestoreException.Outcome.UNKNOWN);
                    }
                });
                return cluster.history().committed().seq();
            } finally {
                capture.fail(new EngineException("a restore replaces the database"));
                cluster.fence().setApplying(false);
            }
        } catch (IOException | SQLException | EngineException e) {
            throw new RestoreException(Objects.requireNonNull(outcome.get()), e);
        }
    }

    /** Carries the current tokens, secrets and audit log into the image, so that no revoked token returns. */
    private static void copyMetadata(PostgresServer live, Postmaster image) throws IOException, SQLException {
        try (Connection from = live.operatorConnection();
                Connection to = image.connect(PostgresServer.METADATA_DATABASE)) {
            Sql.execute(to, "SET ROLE " + PostgresServer.METADATA_ROLE);
            PostgresMetadata.createTables(to);
            from.setAutoCommit(false);
            from.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
            for (String name : PostgresMetadata.TABLES) {
                String table = "public." + name;
                Sql.execute(to, "TRUNCATE " + table);
                if (!Sql.value(from, "SELECT to_regclass('" + table + "')::text")
                        .isEmpty()) {
                    try (InputStream rows =
                            new PGCopyInputStream(from.unwrap(PGConnection.class), "COPY " + table + " TO STDOUT")) {
                        to.unwrap(PGConnection.class).getCopyAPI().copyIn("COPY " + table + " FROM STDIN", rows);
                    }
                }
            }
        }
    }

    /** Waits for the first WAL after the image, which shows that a leader runs on the restored data. */
    private void awaitNextLeader(long imageSeq) throws RestoreException {
        try {
            cluster.history().whenSeq(imageSeq + 1).toCompletableFuture().get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new RestoreException(RestoreException.Outcome.APPLIED, new IOException("this node is stopping", e));
        } catch (ExecutionException e) {
            throw new RestoreException(
                    RestoreException.Outcome.APPLIED, new IOException("no engine has restarted yet", e));
        }
    }

    /** Does nothing, because an interrupted restore has either committed completely or changed nothing. */
    @Override
    public List<String> recover() {
        return List.of();
    }
}

package io.shareddb.engine.postgresql.managed;

import io.shareddb.engine.postgresql.process.ServerHome;
import io.shareddb.engine.postgresql.server.PostgresServer;
import io.shareddb.engine.postgresql.server.PostgresSessions;
import io.shareddb.engine.postgresql.server.Sql;
import io.shareddb.engine.postgresql.wal.ControlFile;
import io.shareddb.engine.postgresql.wal.WalDirectory;
import io.shareddb.engine.postgresql.wal.WalPiece;
import io.shareddb.engine.postgresql.wal.WalPosition;
import io.shareddb.engine.snapshot.PhysicalReplica;
import io.shareddb.log.history.TransactionCursor;
import io.shareddb.log.io.Folders;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import javax.sql.DataSource;

/**
 * Returns the files of a former leader to the committed history with {@code pg_rewind}. Blocks.
 *
 * <p>The tool's exit code proves little, and the WAL that it copies may be uncommitted. This class therefore replaces
 * all WAL after the fork with WAL from the log, and verifies that the log contains everything that the tool has copied.
 *
 * @see <a href="https://www.postgresql.org/docs/current/app-pgrewind.html">pg_rewind</a>
 */
record Rewind(ServerHome home, CommittedWal committed) {
    static final String PROGRAM = "pg_rewind";

    /** Names the tunnel's socket. No engine has this port. */
    private static final int TUNNEL_PORT = 2;

    /** Moves the files of the stopped engine to {@code data}, rewinds them, and returns their new position. */
    WalPosition run(Path data, PhysicalReplica.Tunnel leader) throws IOException {
        WalDirectory wal = new WalDirectory(data);
        WalPosition diverged = new WalDirectory(home.data()).findEnd();
        WalPosition fork = committed
                .forkOf(diverged)
                .orElseThrow(() -> new IOException("the history was never on timeline " + diverged.timeline()));
        copyChanges(data, leader);
        if (!Files.exists(data.resolve("backup_label"))) {
            throw new IOException(PROGRAM + " changed nothing, although " + diverged + " lies beyond " + fork);
        }
        ControlFile.Location required = ControlFile.read(data).minRecoveryPoint();
        WalPosition consistent = wal.history(required.timeline()).positionAt(required.lsn());
        wal.truncate(fork);
        WalPosition end = fork;
        try (TransactionCursor cursor =
                committed.history().read(committed.history().resolve(fork).nextSeq())) {
            while (!end.contains(consistent)) {
                WalPiece piece = WalPiece.open(CommittedWal.next(cursor))
                        .orElseThrow(() -> new IOException("a restore has replaced the database"));
                wal.append(piece, end);
                end = piece.end();
            }
        }
        if (!end.timeline().equals(consistent.timeline()) || !wal.findEnd().equals(end)) {
            throw new IOException(
                    PROGRAM + " copied the state at " + consistent + ", which the history does not reach");
        }
        return end;
    }

    private void copyChanges(Path data, PhysicalReplica.Tunnel leader) throws IOException {
        Closeable tunnel = leader.listen(home.socket(TUNNEL_PORT));
        DataSource source =
                PostgresSessions.operatorDataSource(home.socket(TUNNEL_PORT), PostgresServer.METADATA_DATABASE);
        try (tunnel) {
            try (Connection connection = source.getConnection()) {
                Sql.execute(connection, "CHECKPOINT"); // PostgreSQL 15 reports its former timeline until then.
            }
            Folders.replace(data, home.data()); // The files are kept until the leader has answered.
            home.programs()
                    .run(
                            PROGRAM,
                            List.of(
                                    "--target-pgdata=" + data,
                                    "--no-ensure-shutdown",
                                    "--no-sync",
                                    "--source-server=host=" + home.sockets() + " port=" + TUNNEL_PORT + " user="
                                            + PostgresServer.OPERATOR_ROLE + " dbname="
                                            + PostgresServer.METADATA_DATABASE),
                            "");
            try (Connection connection = source.getConnection()) {
                Sql.commitBarrier(connection);
            }
        } catch (SQLException e) {
            throw new IOException("the leader's engine failed: " + e.getMessage(), e);
        }
    }
}

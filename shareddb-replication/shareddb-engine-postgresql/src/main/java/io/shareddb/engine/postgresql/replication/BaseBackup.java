package io.shareddb.engine.postgresql.replication;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.shareddb.engine.managed.EngineFiles;
import io.shareddb.engine.managed.Tasks;
import io.shareddb.engine.postgresql.server.PostgresServer;
import io.shareddb.engine.postgresql.server.PostgresSessions;
import io.shareddb.engine.postgresql.server.Sql;
import io.shareddb.engine.postgresql.server.UnixSocket;
import io.shareddb.engine.postgresql.tar.Tar;
import io.shareddb.engine.postgresql.wal.WalDirectory;
import io.shareddb.engine.postgresql.wal.WalParser;
import io.shareddb.engine.postgresql.wal.WalPosition;
import io.shareddb.engine.postgresql.wire.BackendMessages;
import io.shareddb.engine.postgresql.wire.Fields;
import io.shareddb.engine.postgresql.wire.FrontendMessages;
import io.shareddb.engine.postgresql.wire.Message;
import io.shareddb.engine.snapshot.ProgressInput;
import io.shareddb.log.io.BulkInputStream;
import io.shareddb.log.io.DaemonThreads;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.FutureTask;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * A copy of a running server's files, with the WAL that makes them consistent. This stream is the tar archive that the
 * server sends. The server verifies the checksums of all pages while it sends them. Not thread-safe.
 *
 * @see <a href="https://www.postgresql.org/docs/current/protocol-replication.html">BASE_BACKUP</a>
 */
public final class BaseBackup extends BulkInputStream {
    /** The last file of a complete archive. It holds the backup's position. */
    private static final String END_FILE = "shareddb.backup";

    private static final Duration READ_TIMEOUT = Duration.ofMinutes(10); // A backup starts with a checkpoint.

    private static final Duration KEEP_ALIVE_INTERVAL = Duration.ofSeconds(2);
    private static final byte ARCHIVE_DATA = 'd';

    private final MessageSocket socket;
    private final WalDirectory wal;
    private final InputStream observed;
    private long estimatedBytes = 1;

    private @Nullable ByteBuf chunk = Unpooled.EMPTY_BUFFER; // Null at the end of the archive.

    /** Receives the progress about once per megabyte, and can abort the backup with an exception. */
    @FunctionalInterface
    public interface Progress {
        void onProgress(double percent) throws IOException;
    }

    /** Decides whether a backup may be completed, and may block. */
    @FunctionalInterface
    public interface EndCheck {
        void check(WalPosition end) throws IOException;
    }

    private BaseBackup(MessageSocket socket, WalDirectory wal, Progress progress) {
        this.socket = socket;
        this.wal = wal;
        this.observed =
                new ProgressInput(this, bytes -> progress.onProgress(Math.min(100, 100.0 * bytes / estimatedBytes)));
    }

    /** Starts a backup of the server that runs on {@code data}. The caller closes the result. */
    public static BaseBackup start(Path serverSocket, Path data, Progress progress) throws IOException {
        return start(serverSocket, data, progress, () -> {});
    }

    /**
     * Starts a backup, and calls {@code keepAlive} every few seconds until the server's checkpoint has finished. The
     * caller closes the result.
     */
    public static BaseBackup start(Path serverSocket, Path data, Progress progress, EngineFiles.IoRunnable keepAlive)
            throws IOException {
        // The backup of a standby ends at its last flushed change. A restart point moves that to the replay position.
        FutureTask<Boolean> checkpoint = new FutureTask<>(() -> {
            try (Connection connection = PostgresSessions.operatorDataSource(
                            serverSocket, PostgresServer.METADATA_DATABASE)
                    .getConnection()) {
                Sql.execute(connection, "CHECKPOINT");
                return true;
            }
        });
        DaemonThreads.start("checkpoint", checkpoint);
        var _ = Tasks.await(checkpoint, KEEP_ALIVE_INTERVAL, () -> {
            progress.onProgress(0);
            keepAlive.run();
        });
        UnixSocket socket = UnixSocket.connect(serverSocket);
        socket.setSoTimeout((int) READ_TIMEOUT.toMillis());
        BaseBackup backup = new BaseBackup(new MessageSocket(socket), new WalDirectory(data), progress);
        try {
            backup.request();
            return backup;
        } catch (IOException | RuntimeException e) {
            backup.close();
            throw e;
        }
    }

    private void request() throws IOException {
        socket.send(out -> StreamMessages.startup(out, "backup"));
        readRowsUntil(BackendMessages.READY_FOR_QUERY);
        String slot = "backup_" + UUID.randomUUID().toString().replace('-', '_');
        socket.send(out ->
                FrontendMessages.query(out, "CREATE_REPLICATION_SLOT " + slot + " TEMPORARY PHYSICAL (RESERVE_WAL)"));
        readRowsUntil(BackendMessages.READY_FOR_QUERY);
        socket.send(out -> FrontendMessages.query(
                out, "BASE_BACKUP (LABEL 'shareddb', CHECKPOINT 'fast', PROGRESS, WAL, WAIT false)"));
        List<List<String>> rows = readRowsUntil(BackendMessages.COPY_OUT_RESPONSE); // The start, and each tablespace.
        if (rows.size() != 2) {
            throw new IOException("the engine has tablespaces, which Shared DB cannot copy");
        }
        estimatedBytes = Long.parseLong(rows.get(1).get(2)) * 1024 + WalParser.SEGMENT_BYTES;
    }

    private List<List<String>> readRowsUntil(byte type) throws IOException {
        List<List<String>> rows = new ArrayList<>();
        for (Message message = socket.read(); message.type() != type; message = socket.read()) {
            if (message.type() == BackendMessages.DATA_ROW) {
                rows.add(BackendMessages.readDataRow(message.body()).stream()
                        .map(String::valueOf)
                        .toList());
            }
        }
        return rows;
    }

    /** Returns the server's estimate of the archive's size. */
    public long estimatedBytes() {
        return estimatedBytes;
    }

    @Override
    protected int readBulk(byte[] buffer, int offset, int length) throws IOException {
        while (chunk != null && !chunk.isReadable()) {
            Message message = socket.read();
            if (message.type() == BackendMessages.COPY_DONE) {
                chunk = null;
            } else if (message.type() == BackendMessages.COPY_DATA && Fields.int8(message.body()) == ARCHIVE_DATA) {
                chunk = message.body();
            }
        }
        if (chunk == null) {
            return -1;
        }
        int count = Math.min(length, chunk.readableBytes());
        chunk.readBytes(buffer, offset, count);
        return count;
    }

    /** Waits for the server's confirmation, and returns the position at which the files are consistent. */
    private WalPosition finish() throws IOException {
        transferTo(OutputStream.nullOutputStream());
        List<String> end = readRowsUntil(BackendMessages.READY_FOR_QUERY).get(0);
        return wal.history(Integer.parseInt(end.get(1))).positionAt(WalPosition.parseLsn(end.get(0)));
    }

    /** Writes an archive for {@link #extract} to {@code out}, which stays the caller's, and returns its position. */
    public WalPosition writeTar(OutputStream out, EndCheck endCheck) throws IOException {
        TarArchiveInputStream source = new TarArchiveInputStream(observed);
        BufferedOutputStream buffered =
                new BufferedOutputStream(out, 64 << 10); // The tar writer emits 512 bytes at a time.
        TarArchiveOutputStream target = Tar.writer(buffered);
        for (TarArchiveEntry entry = source.getNextEntry(); entry != null; entry = source.getNextEntry()) {
            if (!entry.getName().equals("standby.signal") && !entry.getName().equals(END_FILE)) {
                target.putArchiveEntry(entry);
                source.transferTo(target);
                target.closeArchiveEntry();
            }
        }
        WalPosition end = finish();
        endCheck.check(end);
        TarArchiveEntry last = new TarArchiveEntry(END_FILE);
        last.setSize(end.text().length());
        target.putArchiveEntry(last);
        target.write(end.text().getBytes(StandardCharsets.US_ASCII));
        target.closeArchiveEntry();
        target.finish();
        buffered.flush();
        return end;
    }

    /** Copies the files into the empty directory {@code data}, and returns their position. */
    public WalPosition copyTo(Path data) throws IOException {
        Tar.extractData(observed, data);
        return endWalAt(finish(), data);
    }

    /** Extracts the result of {@link #writeTar} into an empty directory, and reads {@code in} to its end. */
    public static WalPosition extract(InputStream in, Path data) throws IOException {
        Tar.extractData(in, data);
        in.transferTo(OutputStream.nullOutputStream());
        Path endFile = data.resolve(END_FILE);
        if (!Files.exists(endFile)) {
            throw new IOException("the archive is not a complete base backup of Shared DB");
        }
        WalPosition end = WalPosition.parse(Files.readString(endFile));
        Files.delete(endFile);
        return endWalAt(end, data);
    }

    /** Cuts the WAL, because the last segment of a leader's backup may continue with uncommitted records. */
    private static WalPosition endWalAt(WalPosition end, Path data) throws IOException {
        WalDirectory copy = new WalDirectory(data);
        copy.truncate(end);
        WalPosition found = copy.findEnd();
        if (!found.equals(end)) {
            throw new IOException("the WAL of the backup ends at " + found + " (expected: " + end + ")");
        }
        return end;
    }

    @Override
    public void close() {
        socket.close();
    }
}

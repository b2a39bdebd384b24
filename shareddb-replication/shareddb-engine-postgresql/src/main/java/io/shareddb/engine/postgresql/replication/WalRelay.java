package io.shareddb.engine.postgresql.replication;

import io.shareddb.engine.EngineVersion;
import io.shareddb.engine.postgresql.server.UnixSocket;
import io.shareddb.engine.postgresql.wal.ControlFile;
import io.shareddb.engine.postgresql.wal.WalDirectory;
import io.shareddb.engine.postgresql.wal.WalPosition;
import io.shareddb.log.history.ReadableHistory;
import io.shareddb.log.io.DaemonThreads;
import io.shareddb.log.io.FailureText;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Acts as the primary of a follower's engine, and supplies only committed WAL. One instance serves one engine process.
 * Thread-safe.
 *
 * <p>The engine's WAL receiver connects when the engine has replayed all of its own WAL. The relay leaves that
 * connection unanswered until the cluster has verified the engine's position and calls {@link #follow}.
 */
public final class WalRelay implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(WalRelay.class);

    private final Standby standby;
    private final ServerSocketChannel listener;
    private @Nullable MessageSocket connection; // Guarded by this.
    private volatile boolean contacted;
    private volatile Optional<String> stopReason = Optional.empty();

    /** Starts to listen on {@code socket} for a standby whose own WAL in {@code data} ends at {@code position}. */
    public WalRelay(
            String nodeName,
            Path socket,
            ReadableHistory history,
            Path data,
            EngineVersion version,
            WalPosition position)
            throws IOException {
        this.standby = new Standby(
                nodeName + "-relay",
                history,
                new WalDirectory(data),
                ControlFile.read(data).systemId(),
                version,
                new ReplayProgress(position));
        Files.deleteIfExists(socket);
        this.listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX).bind(UnixDomainSocketAddress.of(socket));
        DaemonThreads.start(standby.threadName(), this::acceptConnections);
    }

    /** Returns whether the engine has asked for WAL, which shows that it has replayed its own. */
    public boolean wasContacted() {
        return contacted;
    }

    public ReplayProgress progress() {
        return standby.progress();
    }

    /** Returns the reason why the relay has stopped by itself since the last {@link #follow}. */
    public Optional<String> stopReason() {
        return stopReason;
    }

    /** Starts to supply WAL. */
    public synchronized void follow() {
        stopReason = Optional.empty();
        if (!progress().isFollowing()) {
            progress().setFollowing(true);
            serve();
        }
    }

    /** Stops supplying WAL. Idempotent. */
    public synchronized void stop() {
        progress().setFollowing(false);
        disconnect();
    }

    private void acceptConnections() {
        try {
            while (true) {
                accept(new MessageSocket(new UnixSocket(listener.accept())));
            }
        } catch (IOException e) {
            fail("the relay cannot accept connections: " + FailureText.of(e));
        }
    }

    private synchronized void accept(MessageSocket accepted) {
        disconnect(); // An engine has only one WAL receiver at a time.
        connection = accepted;
        contacted = true;
        if (progress().isFollowing()) {
            serve();
        }
    }

    private synchronized void serve() {
        if (connection != null) {
            DaemonThreads.start(standby.threadName(), new RelaySession(standby, connection, this::fail));
        }
    }

    private synchronized void fail(String reason) {
        stopReason = Optional.of(reason);
        stop();
    }

    private synchronized void disconnect() {
        if (connection != null) {
            connection.close();
            connection = null;
        }
    }

    @Override
    public void close() {
        try {
            listener.close();
        } catch (IOException e) {
            log.debug("cannot close the relay: {}", e.toString());
        }
        stop();
    }
}

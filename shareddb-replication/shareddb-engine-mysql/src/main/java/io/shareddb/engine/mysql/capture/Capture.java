package io.shareddb.engine.mysql.capture;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.shareddb.engine.mysql.flavor.CaptureDialect;
import io.shareddb.log.NodeId;
import io.shareddb.log.Position;
import io.shareddb.log.ReplicatedLog;
import io.shareddb.log.archive.EpochOpening;
import io.shareddb.log.archive.EpochWriter;
import io.shareddb.log.archive.Fragment;
import io.shareddb.log.archive.LogArchive;
import io.shareddb.log.io.FailureText;
import io.shareddb.log.position.EnginePosition;
import io.shareddb.protocol.handshake.ClientLogin;
import io.shareddb.protocol.handshake.ClientLoginConfig;
import io.shareddb.protocol.handshake.ClientSession;
import io.shareddb.protocol.transport.Connecting;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the binlog of the leader's engine as a semi-synchronous replica, appends its transactions to the log, and
 * acknowledges them once they are committed.
 *
 * <p>Each leadership uses one instance: call {@link #connect}, then {@link #open} the epoch, then make the engine
 * writable. After a lost connection, the capture reconnects and resumes from the last captured transaction.
 *
 * <p>The capture terminates if the log rejects an append, the binlog stream violates a rule, the same transaction fails
 * to be read three times, or the engine refuses the capture. The listener is then notified once, and this node must
 * step down.
 *
 * <p>Thread-safe. All work runs on one event loop, except that commits are acknowledged from the log's thread.
 */
@SuppressWarnings("FutureReturnValueIgnored") // A failed connect or write closes the channel, and the close is handled.
public final class Capture implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Capture.class);
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

    private final CaptureConfig config;
    private final EventLoop loop;
    private final Consumer<Throwable> onEnded;
    private final EpochWriter<CapturedTransaction> writer;
    private final StageTimings timings = new StageTimings();
    private final CompletableFuture<Void> connected = new CompletableFuture<>();

    // Event loop only.
    private final ReconnectPolicy reconnect = new ReconnectPolicy();
    private @Nullable EnginePosition captured;
    private long capturedCount;
    private long connectionCount;
    private boolean ended;

    // Written on the event loop.
    private volatile @Nullable CaptureStream current;
    private volatile @Nullable StartPlace start;
    private volatile String engineVersion = "";
    private volatile @Nullable ByteBuffer format;

    // Log's thread only.
    private long committedSoFar;

    // Written on the log's thread.
    private volatile long committedCount;

    /**
     * The start of a new stream, which can be acknowledged before the stream has delivered any transaction.
     *
     * @param after the number of transactions that must be committed first
     */
    private record StartPlace(CaptureStream stream, BinlogPlace place, long after) {}

    /**
     * Creates a capture that is not connected yet.
     *
     * @param group NIO event loops, of which one is used; preferably the log's own ({@code NettyLogTransport.loop})
     * @param onEnded receives the cause if the capture terminates by itself; called on any thread and must not block
     */
    public Capture(
            CaptureConfig config,
            EventLoopGroup group,
            ReplicatedLog replicatedLog,
            LogArchive archive,
            Consumer<Throwable> onEnded) {
        this.config = config;
        this.loop = group.next();
        this.onEnded = onEnded;
        this.writer = new EpochWriter<>(
                replicatedLog, archive, new Committer(), config.maxInFlight(), config.maxQueuedBytes());
    }

    /**
     * Connects to the engine. This method may be called only once.
     *
     * @param from the position up to which the log already contains the engine's transactions
     * @return a stage that completes once the engine waits for acknowledgements, or fails if no connection can be
     *     established
     */
    public CompletionStage<Void> connect(EnginePosition from) {
        EnginePosition own = config.family().position(from.text());
        loop.execute(() -> {
            captured = own;
            connectNow(own);
        });
        return connected;
    }

    /**
     * Opens the epoch. Call this method after {@link #connect}.
     *
     * @param base the engine's position, which is the end of the committed history
     * @return the log position at which the epoch was opened; transactions are committed from then on
     */
    public CompletionStage<Position> open(long term, NodeId leader, EnginePosition base) {
        ByteBuffer newFormat = format;
        if (newFormat == null) {
            return CompletableFuture.failedFuture(new IllegalStateException("the capture is not connected"));
        }
        return writer.open(new EpochOpening(
                term, config.clock().millis(), config.family().name(), leader, engineVersion, base, newFormat));
    }

    /** Returns the latencies of the stages of a commit. */
    public CommitTimings timings() {
        return timings;
    }

    /** Returns whether all captured transactions are committed. */
    public boolean isIdle() {
        return writer.isIdle();
    }

    private void connectNow(EnginePosition from) {
        if (ended) {
            return;
        }
        Connecting.toFirst(loop, config.addresses(), CONNECT_TIMEOUT, new Connecting.Listener() {
            @Override
            public void connected(Channel channel) {
                login(channel, from);
            }

            @Override
            public void notConnected(Throwable failure) {
                lost(null, failure);
            }
        });
    }

    private void login(Channel channel, EnginePosition from) {
        ClientLoginConfig account =
                ClientLoginConfig.of(config.account().user(), config.account().password());
        ClientLogin.addTo(channel.pipeline(), account).session().whenComplete((session, failure) -> {
            if (failure == null) {
                setUp(channel, session, from);
            } else {
                lost(null, failure);
            }
        });
    }

    private void setUp(Channel channel, ClientSession session, EnginePosition from) {
        if (ended) {
            channel.close();
            return;
        }
        engineVersion = session.greeting().serverVersion();
        CaptureDialect dialect = config.family().capture();
        connectionCount++;
        CaptureStream stream = new CaptureStream(
                connectionCount, new Incoming(), channel, dialect.framer(from), config.clock(), timings);
        current = stream;
        CaptureDialect.Request request = new CaptureDialect.Request(from, CaptureConfig.REPLICA_ID, config.heartbeat());
        channel.pipeline().addLast(new CaptureSetup(dialect, request, stream));
    }

    private void lost(@Nullable CaptureStream stream, Throwable cause) {
        if (ended || (stream != null && stream != current)) {
            return;
        }
        current = null;
        EnginePosition from = captured;
        if (!connected.isDone() || from == null || reconnect.isFinal(cause)) {
            end(cause);
            return;
        }
        log.warn("lost the connection to the engine's binlog at {}: {}", from.text(), FailureText.of(cause));
        loop.schedule(() -> connectNow(from), reconnect.nextDelay().toMillis(), TimeUnit.MILLISECONDS);
    }

    private void end(Throwable cause) {
        if (!loop.inEventLoop()) {
            loop.execute(() -> end(cause));
            return;
        }
        if (ended) {
            return;
        }
        ended = true;
        writer.close();
        CaptureStream stream = current;
        if (stream != null) {
            stream.close();
        }
        current = null;
        connected.completeExceptionally(cause);
        onEnded.accept(cause);
    }

    /**
     * Stops the capture without waiting. Transactions in flight may still commit, but they are no longer acknowledged.
     */
    @Override
    public void close() {
        writer.close();
        loop.execute(() -> {
            ended = true;
            CaptureStream stream = current;
            current = null;
            if (stream != null) {
                stream.close();
            }
            connected.completeExceptionally(new IllegalStateException("the capture was closed"));
        });
    }

    /** Handles the callbacks of streams, on the event loop. */
    private final class Incoming implements CaptureStream.Owner {
        @Override
        public void onFormat(CaptureStream stream, ByteBuffer newFormat) {
            if (format == null) {
                format = newFormat.asReadOnlyBuffer();
            }
            reconnect.connected();
            if (connected.complete(null)) {
                log.info("capturing {} at {}", engineVersion, config.addresses());
            }
        }

        @Override
        public void onStart(CaptureStream stream, BinlogPlace place) {
            start = new StartPlace(stream, place, capturedCount);
            acknowledgeStart(System.nanoTime());
        }

        @Override
        public boolean onFragment(CaptureStream stream, Fragment fragment, @Nullable CapturedTransaction complete) {
            if (stream != current) {
                return false;
            }
            if (complete != null && captured != null) {
                captured = captured.plus(complete.gtid());
                capturedCount++;
                reconnect.progressed();
            }
            return writer.add(fragment, complete);
        }

        @Override
        public boolean hasRoom(CaptureStream stream) {
            return stream == current && writer.hasRoom();
        }

        @Override
        public void onPause() {
            writer.flush();
        }

        @Override
        public void onClosed(CaptureStream stream, Throwable cause) {
            lost(stream, cause);
        }
    }

    /** Handles the callbacks of the log, on the log's thread. */
    private final class Committer implements EpochWriter.Listener<CapturedTransaction> {
        @Override
        public void onCommitted(List<CapturedTransaction> transactions, long appendedNanos) {
            long now = System.nanoTime();
            committedSoFar += transactions.size();
            committedCount = committedSoFar;
            CaptureStream stream = current;
            for (int i = transactions.size() - 1; i >= 0; i--) {
                CapturedTransaction newest = transactions.get(i);
                if (newest.wanted() && stream != null && newest.connection() == stream.connection()) {
                    stream.acknowledge(newest.end(), now);
                    break;
                }
            }
            acknowledgeStart(now);
            transactions.forEach(transaction -> timings.committed(transaction, appendedNanos, now));
        }

        @Override
        public void onRoom() {
            CaptureStream stream = current;
            if (stream != null) {
                stream.resume();
            }
        }

        @Override
        public void onEnded(Throwable cause) {
            end(cause);
        }
    }

    /**
     * Acknowledges the start of a new stream once all earlier transactions are committed. An acknowledgement can be
     * lost with its connection, and after a reconnect the engine does not resend transactions that were already
     * captured. Only an acknowledgement of the start position releases the commits that are still waiting.
     */
    private void acknowledgeStart(long nanos) {
        StartPlace waiting = start;
        if (waiting != null && committedCount >= waiting.after()) {
            start = null;
            waiting.stream().acknowledge(waiting.place(), nanos);
        }
    }
}

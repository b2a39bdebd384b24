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
 * Reads the leader's engine as a semi-synchronous replica, puts its transactions into the log, and acknowledges what is
 * committed.
 *
 * <p>One per leadership: {@link #connect}, then {@link #open} the epoch, then let the engine write. A lost connection
 * is made again by itself, from the last transaction that was captured. It ends for good when the log refuses, when the
 * engine's stream breaks a rule, when the same transaction cannot be read three times, or when the engine refuses us;
 * then the listener hears of it, once, and this node must not lead any more.
 *
 * <p>Thread-safe. All of it runs on one event loop, but that commits are acknowledged from the log's thread.
 */
@SuppressWarnings("FutureReturnValueIgnored") // failed connections and writes close the channel, which is heard of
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
     * What a new connection may acknowledge before it has brought anything.
     *
     * @param after how many transactions must be committed before
     */
    private record StartPlace(CaptureStream stream, BinlogPlace place, long after) {}

    /**
     * @param group of NIO event loops; one of them is used, best the log's own ({@code NettyLogTransport.loop})
     * @param onEnded hears why the capture ended by itself; on any thread, must not block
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
     * Connects. Once.
     *
     * @param from what is in the log already
     * @return completes when the engine waits for our acknowledgements; fails if it cannot be connected to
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
     * Opens the epoch; after {@link #connect}.
     *
     * @param base what the engine holds: the end of the committed history
     * @return where the epoch opened in the log; from then on transactions are committed
     */
    public CompletionStage<Position> open(long term, NodeId leader, EnginePosition base) {
        ByteBuffer newFormat = format;
        if (newFormat == null) {
            return CompletableFuture.failedFuture(new IllegalStateException("the capture is not connected"));
        }
        return writer.open(new EpochOpening(
                term, config.clock().millis(), config.family().name(), leader, engineVersion, base, newFormat));
    }

    /** Where the time of commits goes. */
    public CommitTimings timings() {
        return timings;
    }

    /** Everything that was captured is committed. */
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

    /** Stops; transactions that are on their way may still commit, nothing is acknowledged any more. Does not wait. */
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

    /** What streams bring; event loop. */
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

    /** What the log says; the log's thread. */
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
     * A commit whose acknowledgement got lost with its connection is not sent again to one that says that it has it:
     * what releases it is an acknowledgement of the place where the new stream starts.
     */
    private void acknowledgeStart(long nanos) {
        StartPlace waiting = start;
        if (waiting != null && committedCount >= waiting.after()) {
            start = null;
            waiting.stream().acknowledge(waiting.place(), nanos);
        }
    }
}

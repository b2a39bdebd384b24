package io.shareddb.proxy.postgresql.node;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import io.shareddb.engine.postgresql.wire.BackendMessages;
import io.shareddb.engine.postgresql.wire.Fields;
import io.shareddb.engine.postgresql.wire.MalformedMessageException;
import io.shareddb.engine.postgresql.wire.StartupPacket;
import io.shareddb.log.io.SocketConnector;
import io.shareddb.log.transport.MemberAddress;
import io.shareddb.proxy.Topology;
import io.shareddb.proxy.config.ProxyConfig;
import io.shareddb.proxy.postgresql.link.FatalException;
import io.shareddb.proxy.postgresql.link.Frame;
import io.shareddb.proxy.postgresql.link.Link;
import java.io.IOException;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Opens connections to this node's engine and to other proxies. The caller must be on the given loop. Thread-safe. */
@SuppressWarnings("FutureReturnValueIgnored") // Failures reach the caller through the result.
public final class Connector {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);

    private final Supplier<ProxyConfig> config;
    private final Topology cluster;

    /**
     * A connection that is ready for a query. The receiver closes the link.
     *
     * @param parameters the values of the server's {@code ParameterStatus} messages, with one character per byte
     */
    public record Connected(Link link, StartupPacket.CancelRequest key, Map<String, String> parameters) {}

    Connector(Supplier<ProxyConfig> config, Topology cluster) {
        this.config = config;
        this.cluster = cluster;
    }

    /**
     * Logs in to an engine on its Unix socket, or to a proxy in a stream. Canceling the result ends the attempt.
     *
     * @return the connection; fails with {@link FatalException} if the server refuses the session
     */
    public CompletableFuture<Connected> connect(EventLoop loop, SocketAddress address, Map<String, String> parameters) {
        CompletableFuture<Connected> result = new CompletableFuture<>();
        StartupPacket startup = new StartupPacket.StartupMessage(parameters);
        open(
                loop,
                address,
                config.get().timeouts().handshake(),
                result,
                link -> new Handshake(link, startup, result).start());
        return result;
    }

    /** Sends a cancel request to another proxy. The result completes when that proxy has handled it. */
    public CompletableFuture<Boolean> cancel(EventLoop loop, SocketAddress proxy, StartupPacket.CancelRequest key) {
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        open(loop, proxy, CONNECT_TIMEOUT, result, link -> {
            link.onEvent(() -> {
                link.close();
                result.complete(true);
            });
            key.write(link.output());
            link.flush();
        });
        return result;
    }

    private void open(
            EventLoop loop,
            SocketAddress address,
            Duration timeout,
            CompletableFuture<?> result,
            Consumer<Link> start) {
        Future<?> timer = loop.schedule(() -> result.cancel(false), timeout.toMillis(), TimeUnit.MILLISECONDS);
        result.whenComplete((value, failure) -> timer.cancel(false));
        SocketConnector.Listener listener = new SocketConnector.Listener() {
            @Override
            public void onConnected(Channel channel) {
                Link link = new Link(channel);
                result.whenComplete((value, failure) -> {
                    if (failure != null) {
                        link.close();
                    }
                });
                start.accept(link);
            }

            @Override
            public void onConnectFailed(Throwable failure) {
                result.completeExceptionally(failure);
            }
        };
        if (address instanceof MemberAddress member) {
            listener.observe(cluster.openStream(loop, member));
        } else {
            SocketConnector.connectToFirst(loop, List.of(address), CONNECT_TIMEOUT, listener);
        }
    }

    /** The client's side of one login. Event loop only. */
    private static final class Handshake {
        private final Link link;
        private final StartupPacket startup;
        private final CompletableFuture<Connected> result;
        private final Map<String, String> parameters = new LinkedHashMap<>();
        private StartupPacket.CancelRequest key = new StartupPacket.CancelRequest(0, 0);

        Handshake(Link link, StartupPacket startup, CompletableFuture<Connected> result) {
            this.link = link;
            this.startup = startup;
            this.result = result;
        }

        void start() {
            link.onEvent(this::advance);
            startup.write(link.output());
            link.flush();
        }

        private void advance() {
            try {
                Frame frame;
                while (!result.isDone() && (frame = link.poll()) != null) {
                    onFrame(frame);
                }
                link.flush();
                if (!link.isOpen()) {
                    result.completeExceptionally(new IOException("the server closed the connection during the login"));
                }
            } catch (MalformedMessageException | FatalException e) {
                result.completeExceptionally(e);
            }
        }

        private void onFrame(Frame frame) {
            ByteBuf body = frame.body();
            switch (frame.type()) {
                case BackendMessages.ERROR_RESPONSE -> throw new FatalException(frame.error());
                case BackendMessages.BACKEND_KEY_DATA -> key = StartupPacket.CancelRequest.readKey(body);
                case BackendMessages.PARAMETER_STATUS ->
                    parameters.put(Fields.string(body, ISO_8859_1), Fields.string(body, ISO_8859_1));
                case BackendMessages.READY_FOR_QUERY -> result.complete(new Connected(link, key, parameters));
                default -> {}
            }
        }
    }
}

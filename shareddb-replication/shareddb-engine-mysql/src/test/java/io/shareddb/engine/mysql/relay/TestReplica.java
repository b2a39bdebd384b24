package io.shareddb.engine.mysql.relay;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.shareddb.engine.Credentials;
import io.shareddb.engine.RelayAddress;
import io.shareddb.log.io.EventLoops;
import io.shareddb.protocol.binlog.EventHeader;
import io.shareddb.protocol.binlog.EventType;
import io.shareddb.protocol.command.ComBinlogDump;
import io.shareddb.protocol.handshake.ClientLogin;
import io.shareddb.protocol.handshake.ClientLoginConfig;
import io.shareddb.protocol.handshake.ClientSession;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.protocol.packet.OkPacket;
import io.shareddb.protocol.wire.Payload;
import io.shareddb.protocol.wire.PayloadEncoder;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** A fake replica that records a short description of each payload that it receives. Test thread only. */
@SuppressWarnings("FutureReturnValueIgnored") // a failed write fails the test that awaits the response
final class TestReplica implements AutoCloseable {
    private static final int COM_QUERY = 3;

    private final BlockingQueue<String> received = new LinkedBlockingQueue<>();
    private final CompletableFuture<ClientSession> session = new CompletableFuture<>();
    private final Channel channel;

    TestReplica(EventLoopGroup group, RelayAddress address, Credentials account) {
        channel = new Bootstrap()
                .group(group)
                .channel(EventLoops.clientChannel(group))
                .handler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel connected) {
                        logIn(connected, account);
                    }
                })
                .connect(address.host(), address.port())
                .syncUninterruptibly()
                .channel();
    }

    private void logIn(Channel connected, Credentials account) {
        ClientLogin.addTo(connected.pipeline(), ClientLoginConfig.of(account.user(), account.password()))
                .session()
                .whenComplete((established, failure) -> {
                    if (failure == null) {
                        connected.pipeline().addLast(new PayloadRecorder());
                        session.complete(established);
                    } else {
                        session.completeExceptionally(failure);
                    }
                });
    }

    private final class PayloadRecorder extends SimpleChannelInboundHandler<ByteBuf> {
        @Override
        protected void channelRead0(ChannelHandlerContext ctx, ByteBuf payload) {
            received.add(describe(payload));
        }

        @Override
        public void channelInactive(ChannelHandlerContext ctx) {
            received.add("closed");
        }
    }

    private static String describe(ByteBuf payload) {
        if (ErrPacket.matches(payload)) {
            return "error " + ErrPacket.read(payload).number();
        }
        int first = payload.getUnsignedByte(payload.readerIndex());
        if (first == OkPacket.HEADER && payload.readableBytes() >= EventHeader.BYTES) {
            EventHeader header = EventHeader.peek(payload.slice(1, payload.readableBytes() - 1));
            return switch (header.type()) {
                case EventType.ROTATE -> "rotate";
                case EventType.FORMAT_DESCRIPTION -> "format";
                case EventType.MARIADB_GTID_LIST -> "list";
                case EventType.HEARTBEAT -> "heartbeat " + header.nextPosition();
                default -> "event " + header.type() + " " + header.nextPosition();
            };
        }
        return first == OkPacket.HEADER ? "ok" : ByteBufUtil.hexDump(payload);
    }

    CompletableFuture<ClientSession> session() {
        return session;
    }

    /** Sends a command, and returns the description of the first response payload. */
    String request(Payload command) throws InterruptedException {
        send(command);
        return next();
    }

    String query(String sql) throws InterruptedException {
        return request(out -> ByteBufUtil.writeUtf8(out.writeByte(COM_QUERY), sql));
    }

    void dump(String position) throws InterruptedException {
        query("SET @slave_connect_state='" + position + "'");
        send(new ComBinlogDump(4, 0, 77, ""));
    }

    private void send(Payload command) {
        channel.eventLoop().execute(() -> {
            channel.pipeline().get(PayloadEncoder.class).sequence().reset();
            channel.writeAndFlush(command);
        });
    }

    String next() throws InterruptedException {
        String message = received.poll(20, TimeUnit.SECONDS);
        return message == null ? "nothing" : message;
    }

    boolean hasNoMessages() {
        return received.isEmpty();
    }

    /** Pauses or resumes reading. */
    void setAutoRead(boolean autoRead) {
        channel.config().setAutoRead(autoRead);
    }

    @Override
    public void close() {
        channel.close().awaitUninterruptibly();
    }
}

package io.shareddb.proxy.mysql.backend;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.shareddb.log.NodeId;
import io.shareddb.protocol.handshake.ClientSession;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.protocol.packet.SessionChange;
import io.shareddb.protocol.relay.ResponseStream;
import io.shareddb.protocol.wire.CommandCode;
import io.shareddb.protocol.wire.Packets;
import io.shareddb.proxy.mysql.auth.SessionLogin;
import io.shareddb.proxy.mysql.wire.ProxyErrors;
import java.io.IOException;
import java.net.SocketAddress;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One connection to an engine or to the leader's proxy, on the event loop of its session. Event loop only. */
@SuppressWarnings("FutureReturnValueIgnored") // failed writes close the channel, which is heard of
public final class Backend extends ChannelInboundHandlerAdapter {
    private static final Logger log = LoggerFactory.getLogger(Backend.class);
    private static final int CLOSE_BYTES = Packets.HEADER_BYTES + 1 + 4;
    private static final byte[] QUIT = {1, 0, 0, 0, 1};

    /** Hears what happens to the connection. */
    public interface Owner {
        /** Nobody cares; who waits for an answer hears of a loss all the same. */
        Owner NOBODY = new Owner() {
            @Override
            public void lost(Backend backend) {}

            @Override
            public void killed(Backend backend) {}

            @Override
            public void readComplete(Backend backend) {}

            @Override
            public void writabilityChanged(Backend backend) {}
        };

        /** The other side hung up or broke the protocol. */
        void lost(Backend backend);

        /** The other side says that somebody killed it. */
        void killed(Backend backend);

        /** All that was there was read. */
        void readComplete(Backend backend);

        /** It takes bytes again, or takes no more for now. */
        void writabilityChanged(Backend backend);
    }

    /**
     * Where it leads.
     *
     * @param local to this node's engine
     * @param epoch this node's when it was opened
     * @param leader who led then
     */
    public record Route(ConnectionRole link, boolean local, long epoch, Optional<NodeId> leader) {}

    /**
     * How it came about.
     *
     * @param address where the other side was looked for
     * @param seq up to which the engine had applied the history for certain when it logged in
     */
    public record Origin(SocketAddress address, SessionLogin login, long seq) {}

    /**
     * A prepared statement as the engine knows it.
     *
     * @param id the engine's
     * @param typesVersion of the parameters' types that it was given last; 0 for none
     */
    public record Installed(long id, long typesVersion) {}

    private final Map<Long, Installed> installed = new HashMap<>(0);
    private final Route route;
    private final Channel channel;
    private final ClientSession agreed;
    private final long openedNanos = System.nanoTime();
    private Owner owner;
    private @Nullable Origin origin;
    private @Nullable ResponseStream response;
    private long journalVersion;
    private String database = "";
    private Charset charset = StandardCharsets.UTF_8;
    private boolean restoresSettings;
    private boolean preparedSinceHeard;
    private boolean closed;
    private boolean lost;

    public Backend(Route route, Channel channel, ClientSession agreed, Owner owner) {
        this.route = route;
        this.channel = channel;
        this.agreed = agreed;
        this.owner = owner;
    }

    public Route route() {
        return route;
    }

    public ClientSession agreed() {
        return agreed;
    }

    /** The connection's id on the other side. */
    public long threadId() {
        return agreed.greeting().threadId();
    }

    public Channel channel() {
        return channel;
    }

    /** When it was logged in, as {@link System#nanoTime}. */
    long openedNanos() {
        return openedNanos;
    }

    /** As whom another session may use it, once it is reset; null if none may. */
    @Nullable
    Origin origin() {
        return origin;
    }

    /** Other sessions with the same login may use it later. */
    public void reusable(Origin same) {
        origin = same;
    }

    /** No other session may use it, for somebody is about to kill what it executes. */
    public void useNoMore() {
        origin = null;
    }

    /**
     * It belongs to {@code next} from now on, with nothing that the former owner had done on it but the default
     * database.
     */
    public void owner(Owner next) {
        owner = next;
        channel.config().setAutoRead(true);
        installed.clear();
        journalVersion = 0;
        preparedSinceHeard = false;
        restoresSettings = false;
    }

    /** Nothing is under way, and all that was written is sent. */
    public boolean isIdle() {
        return response == null && !closed && channel.isActive() && channel.isWritable();
    }

    /** The other side hung up. */
    public boolean isLost() {
        return lost;
    }

    /** Whether a command is being answered. */
    public boolean busy() {
        return response != null;
    }

    @Nullable
    ResponseStream response() {
        return response;
    }

    public long journalVersion() {
        return journalVersion;
    }

    public void journalVersion(long version) {
        journalVersion = version;
    }

    /** Its default database; empty for none. */
    public String database() {
        return database;
    }

    public void database(String name) {
        database = name;
    }

    /** In which it takes SQL. */
    public Charset charset() {
        return charset;
    }

    public void charset(Charset taken) {
        charset = taken;
    }

    /**
     * A statement was prepared or closed since the last OK: MariaDB reports that as a change of the session's state,
     * together with the next command's.
     */
    public boolean preparedSinceHeard() {
        return preparedSinceHeard;
    }

    /**
     * It has executed {@code SET STATEMENT … FOR}: that the settings are as before is reported as a change, too, with a
     * later command.
     */
    public void restoresSettings() {
        restoresSettings = true;
    }

    /** A change of the session's state that is reported next may be that. */
    public boolean mayRestoreSettings() {
        return restoresSettings;
    }

    /** The other side says that a command changed this in its session. */
    public void heard(List<SessionChange> changes) {
        preparedSinceHeard = false;
        for (SessionChange change : changes) {
            restoresSettings &= !(change instanceof SessionChange.StateChange);
            if (change instanceof SessionChange.Schema schema) {
                database = schema.name();
            } else if (change instanceof SessionChange.SystemVariable variable
                    && variable.name().equals("character_set_client")) {
                charset = SessionCharset.of(variable.value());
            }
        }
    }

    /** Sends a command, or its beginning, which is owned by this method; {@code answer} gets what comes back. */
    public void send(@Nullable ByteBuf packet, ResponseStream answer) {
        response = answer;
        if (packet != null) {
            channel.writeAndFlush(packet, channel.voidPromise());
        }
    }

    /** Sends bytes of a command, owned by this method. */
    public void write(ByteBuf bytes) {
        channel.writeAndFlush(bytes, channel.voidPromise());
    }

    /** Ends the command, and reads again if a slow client has paused the last part of its answer. */
    public void answered() {
        response = null;
        channel.config().setAutoRead(true);
    }

    /**
     * The statement with the client's id {@code clientId} is prepared here under {@code id}, without types of
     * parameters.
     */
    public void install(long clientId, long id) {
        installed.put(clientId, new Installed(id, 0));
        preparedSinceHeard = true;
    }

    /** The engine has got the types of this version. */
    public void installedTypes(long clientId, long typesVersion) {
        installed.computeIfPresent(clientId, (key, known) -> new Installed(known.id(), typesVersion));
    }

    /** How the engine knows the client's statement; null if it is not prepared here. */
    @Nullable
    public Installed installed(long clientId) {
        return installed.get(clientId);
    }

    /** Closes the client's statement here, if it is prepared. */
    public void uninstall(long clientId) {
        Installed known = installed.remove(clientId);
        if (known != null) {
            preparedSinceHeard = true;
            write(channel.alloc()
                    .buffer(CLOSE_BYTES)
                    .writeMediumLE(CLOSE_BYTES - Packets.HEADER_BYTES)
                    .writeByte(0)
                    .writeByte(CommandCode.STMT_CLOSE)
                    .writeIntLE((int) known.id()));
        }
    }

    /** Hangs up, and leaves what was received with its reader; {@link Owner#lost} is not called. */
    public void detach() {
        closed = true;
        response = null;
        channel.close();
    }

    /** Hangs up, politely when nothing is under way; {@link Owner#lost} is not called. Idempotent. */
    public void close() {
        if (closed) {
            return;
        }
        closed = true;
        ResponseStream open = response;
        response = null;
        if (open == null && channel.isActive()) {
            channel.writeAndFlush(channel.alloc().buffer(QUIT.length).writeBytes(QUIT))
                    .addListener(ChannelFutureListener.CLOSE);
        } else {
            if (open != null) {
                open.cancel();
            }
            channel.close();
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ByteBuf chunk = (ByteBuf) message;
        ResponseStream open = response;
        if (open == null) {
            boolean killed = isKilled(chunk);
            chunk.release(); // engines say why before they hang up
            if (killed) {
                owner.killed(this);
            }
            return;
        }
        open.feed(chunk);
    }

    /** An error packet, 1927. */
    private static boolean isKilled(ByteBuf packet) {
        int at = packet.readerIndex() + Packets.HEADER_BYTES;
        return packet.writerIndex() >= at + 3
                && packet.getUnsignedByte(at) == ErrPacket.HEADER
                && packet.getUnsignedShortLE(at + 1) == ProxyErrors.killed().number();
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        owner.readComplete(this);
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        owner.writabilityChanged(this);
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        if (!closed) {
            closed = true;
            lost = true;
            owner.lost(this);
            ResponseStream open = response;
            response = null;
            if (open != null) {
                open.cancel();
            }
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (cause instanceof IOException) {
            log.debug("connection to the engine failed: {}", cause.toString());
        } else {
            log.warn("closing a connection to the engine: its response cannot be handled", cause);
        }
        ctx.close();
    }
}

package io.shareddb.server.proxy;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.shareddb.engine.Credentials;
import io.shareddb.protocol.auth.ClientExchange;
import io.shareddb.protocol.auth.LoginSecret;
import io.shareddb.protocol.auth.NativePassword;
import io.shareddb.protocol.auth.Nonce;
import io.shareddb.protocol.capability.Capabilities;
import io.shareddb.protocol.capability.Capability;
import io.shareddb.protocol.command.ComQuery;
import io.shareddb.protocol.command.QueryAttributes;
import io.shareddb.protocol.command.SqlText;
import io.shareddb.protocol.handshake.AuthMoreData;
import io.shareddb.protocol.handshake.AuthSwitchRequest;
import io.shareddb.protocol.handshake.Greeting;
import io.shareddb.protocol.handshake.LoginPacket;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.protocol.packet.OkPacket;
import io.shareddb.protocol.wire.Bytes;
import io.shareddb.protocol.wire.CommandCode;
import io.shareddb.protocol.wire.Fields;
import io.shareddb.protocol.wire.MalformedPacketException;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A MySQL client that can send arbitrary bytes, packets and commands. Not thread-safe. */
public final class RawClient implements AutoCloseable {
    final Socket socket;
    final DataInputStream in;
    private @Nullable Greeting greeting;
    private Capabilities capabilities = Capabilities.NONE;

    /**
     * A packet from the server.
     *
     * @param body the packet without its header
     */
    record ReceivedPacket(int sequence, Bytes body) {
        ByteBuf buffer() {
            return body.toByteBuf();
        }

        @Override
        public String toString() {
            return sequence + ":" + body.toHex();
        }
    }

    /** Connects to {@code port} on the loopback address. */
    public RawClient(int port) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(10_000);
        socket.setTcpNoDelay(true);
        in = new DataInputStream(socket.getInputStream());
    }

    static RawClient loggedIn(int port) throws IOException {
        RawClient client = new RawClient(port);
        client.sendLogin(ProxyEngine.CLIENT);
        assertThat(client.expectPacket()[0]).isZero();
        return client;
    }

    /** Logs in with the client account and the database {@code test}. */
    static RawClient connect(int port, Capabilities requested, Map<String, String> attributes) throws IOException {
        return connect(port, ProxyEngine.CLIENT, "test", requested.with(Capability.CONNECT_WITH_DB), attributes);
    }

    /** Logs in with the server's authentication method, and those {@code requested} capabilities that it offers. */
    static RawClient connect(
            int port,
            Credentials account,
            @Nullable String database,
            Capabilities requested,
            Map<String, String> attributes)
            throws IOException {
        RawClient client = new RawClient(port);
        client.socket.setSoTimeout(30_000);
        Greeting offer = client.readGreeting();
        client.capabilities = withLoginCapabilities(requested).and(offer.capabilities());
        ClientExchange exchange = newExchange(account, String.valueOf(offer.authMethod()), offer.nonce());
        client.sendLoginPacket(account, exchange, database, attributes);
        var _ = client.finishLogin(account, 2, exchange);
        return client;
    }

    /** Reads the greeting and sends a login packet, which also asks for the {@code extra} capabilities. */
    public void sendLogin(Credentials account, Capability... extra) throws IOException {
        Nonce nonce = readGreeting().nonce();
        capabilities = withLoginCapabilities(Capabilities.of(extra));
        sendLoginPacket(account, newExchange(account, NativePassword.NAME, nonce), null, Map.of());
    }

    private static Capabilities withLoginCapabilities(Capabilities requested) {
        return requested.with(Capability.PROTOCOL_41, Capability.SECURE_CONNECTION, Capability.PLUGIN_AUTH);
    }

    private Greeting readGreeting() throws IOException {
        greeting = Greeting.read(Unpooled.wrappedBuffer(expectPacket()));
        return greeting;
    }

    private void sendLoginPacket(
            Credentials account, ClientExchange exchange, @Nullable String database, Map<String, String> attributes)
            throws IOException {
        ByteBuf body = Unpooled.buffer();
        new LoginPacket(
                        capabilities,
                        1 << 24,
                        45,
                        account.user(),
                        exchange.initialResponse(),
                        database,
                        exchange.method(),
                        attributes,
                        0)
                .write(body);
        send(1, ByteBufUtil.getBytes(body));
    }

    Greeting greeting() {
        return requireNonNull(greeting, "the client has not logged in");
    }

    Capabilities capabilities() {
        return capabilities;
    }

    /** Returns the connection id from the greeting. */
    long id() {
        return greeting().threadId();
    }

    private static ClientExchange newExchange(Credentials account, String method, Nonce nonce) {
        LoginSecret password = new LoginSecret.Password(account.password());
        return ClientExchange.of(method, password, nonce, false, true)
                .orElseThrow(() -> new IllegalStateException("unknown method " + method));
    }

    /**
     * Logs in again as the same account, with {@code COM_CHANGE_USER}.
     *
     * @return the authentication method that the server requested
     */
    String changeUser(int collation, String method) throws IOException {
        return changeUser(collation, method, Bytes.EMPTY);
    }

    /**
     * Sends {@code COM_CHANGE_USER} as libmariadb does, with the authentication response to the greeting's nonce.
     *
     * @return whether the server accepted that response
     */
    boolean changeUserWithAuthResponse() throws IOException {
        sendCommand(
                CommandCode.CHANGE_USER,
                changeUserBody(
                        45,
                        NativePassword.NAME,
                        NativePassword.computeResponse(
                                ProxyEngine.CLIENT.password(), greeting().nonce())));
        return receive().body().unsignedByteAt(0) == OkPacket.HEADER;
    }

    /**
     * Sends {@code COM_CHANGE_USER} with a wrong authentication response.
     *
     * @param answerChallenge whether to answer the challenge that follows, with the correct password
     */
    void changeUserWithWrongResponse(boolean answerChallenge) throws IOException {
        Bytes wrong = NativePassword.computeResponse("wrong", greeting().nonce());
        if (answerChallenge) {
            var _ = changeUser(45, NativePassword.NAME, wrong);
        } else {
            sendCommand(CommandCode.CHANGE_USER, changeUserBody(45, NativePassword.NAME, wrong));
            var _ = receive();
        }
    }

    private String changeUser(int collation, String method, Bytes response) throws IOException {
        sendCommand(CommandCode.CHANGE_USER, changeUserBody(collation, method, response));
        return finishLogin(
                ProxyEngine.CLIENT, 1, newExchange(ProxyEngine.CLIENT, method, Nonce.random(new SecureRandom())));
    }

    private static byte[] changeUserBody(int collation, String method, Bytes response) {
        ByteBuf body = Unpooled.buffer();
        Fields.writeTerminatedString(body, ProxyEngine.CLIENT.user());
        body.writeByte(response.length()).writeBytes(response.toByteArray());
        Fields.writeTerminatedString(body, "test");
        body.writeShortLE(collation);
        Fields.writeTerminatedString(body, method);
        return ByteBufUtil.getBytes(body);
    }

    private String finishLogin(Credentials account, int firstSequence, ClientExchange first) throws IOException {
        ClientExchange exchange = first;
        int sequence = firstSequence;
        while (true) {
            ReceivedPacket reply = receive();
            assertThat(reply.sequence()).as("the number of %s", reply).isEqualTo(sequence++);
            Optional<Bytes> response = Optional.empty();
            switch (reply.body().unsignedByteAt(0)) {
                case OkPacket.HEADER -> {
                    return exchange.method();
                }
                case AuthSwitchRequest.HEADER -> {
                    AuthSwitchRequest request = AuthSwitchRequest.read(reply.buffer());
                    Nonce nonce = new Nonce(request.data().slice(0, Nonce.LENGTH));
                    exchange = newExchange(account, request.method(), nonce);
                    response = Optional.of(exchange.initialResponse());
                }
                case AuthMoreData.HEADER ->
                    response = exchange.onMoreData(
                            AuthMoreData.read(reply.buffer()).data());
                default -> throw new IOException("login refused: " + reply);
            }
            if (response.isPresent()) {
                send(sequence++, response.get().toByteArray());
            }
        }
    }

    /** Sends a command without reading a response. */
    void sendCommand(int command, byte[] arguments) throws IOException {
        byte[] body = new byte[arguments.length + 1];
        body[0] = (byte) command;
        System.arraycopy(arguments, 0, body, 1, arguments.length);
        send(0, body);
    }

    /** Sends a command and reads its complete response. */
    List<ReceivedPacket> request(int command, byte[] arguments) throws IOException {
        sendCommand(command, arguments);
        ResponseTracker tracker = new ResponseTracker(capabilities);
        tracker.begin(command);
        List<ReceivedPacket> response = new ArrayList<>();
        while (!tracker.isComplete()) {
            ReceivedPacket received = receive();
            response.add(received);
            try {
                if (tracker.accept(received.buffer()) == ResponsePart.ERROR) {
                    break;
                }
            } catch (MalformedPacketException e) {
                throw new IOException("response to command " + command + ": " + response, e);
            }
        }
        return response;
    }

    List<ReceivedPacket> request(int command, String text) throws IOException {
        return request(command, text.getBytes(StandardCharsets.UTF_8));
    }

    List<ReceivedPacket> query(String sql) throws IOException {
        return query(sql, QueryAttributes.NONE);
    }

    /**
     * Sends {@code sql} as {@code COM_QUERY} and reads the response.
     *
     * @param attributes sent only if query attributes were negotiated
     */
    List<ReceivedPacket> query(String sql, QueryAttributes attributes) throws IOException {
        ByteBuf body = Unpooled.buffer();
        new ComQuery(SqlText.of(sql), attributes, sendsAttributes()).write(body);
        return request(CommandCode.QUERY, ByteBufUtil.getBytes(body.skipBytes(1)));
    }

    /**
     * Returns whether query attributes were negotiated. If so, each execution includes the number and the names of its
     * parameters.
     */
    boolean sendsAttributes() {
        return capabilities.has(Capability.QUERY_ATTRIBUTES);
    }

    /** Sends one packet. */
    public void send(int sequence, byte[] body) throws IOException {
        var packet = Unpooled.buffer();
        packet.writeMediumLE(body.length).writeByte(sequence).writeBytes(body);
        write(ByteBufUtil.getBytes(packet));
    }

    /** Sends bytes without a header. */
    public void write(byte[] bytes) throws IOException {
        socket.getOutputStream().write(bytes);
        socket.getOutputStream().flush();
    }

    /** Reads the next packet. Throws an exception if the connection ends before the packet does. */
    ReceivedPacket receive() throws IOException {
        byte[] body = new byte[readLength()];
        int sequence = in.readUnsignedByte();
        in.readFully(body);
        return new ReceivedPacket(sequence, Bytes.of(body));
    }

    private int readLength() throws IOException {
        return in.readUnsignedByte() | in.readUnsignedByte() << 8 | in.readUnsignedByte() << 16;
    }

    /** Reads the next packet and returns its body, or null if the server has closed the connection. */
    public byte @Nullable [] readPacket() throws IOException {
        try {
            int length = readLength();
            in.readUnsignedByte();
            return in.readNBytes(length);
        } catch (EOFException | SocketException e) {
            return null;
        }
    }

    /** Reads the next packet and returns its body. Fails if the server has closed the connection. */
    byte[] expectPacket() throws IOException {
        byte[] body = readPacket();
        if (body == null) {
            throw new AssertionError("the server closed the connection instead of responding");
        }
        return body;
    }

    void expectError(int number) throws IOException {
        assertThat(ErrPacket.read(Unpooled.wrappedBuffer(expectPacket())).number())
                .isEqualTo(number);
    }

    void expectDisconnect() throws IOException {
        assertThat(readPacket()).isNull();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}

package io.shareddb.server.proxy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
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
import io.shareddb.protocol.packet.OkPacket;
import io.shareddb.protocol.wire.Bytes;
import io.shareddb.protocol.wire.CommandCode;
import io.shareddb.protocol.wire.Fields;
import io.shareddb.protocol.wire.MalformedPacketException;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A client that sends arbitrary commands and records each response packet with its sequence number. */
final class CommandClient implements AutoCloseable {
    private final Socket socket;
    private final DataInputStream in;
    private final Capabilities capabilities;
    private final long id;
    private final Nonce nonce;

    private CommandClient(Socket socket, Capabilities requested, Map<String, String> attributes) throws IOException {
        this.socket = socket;
        this.in = new DataInputStream(socket.getInputStream());
        Greeting greeting = Greeting.read(readPacket().buffer());
        this.capabilities = requested.and(greeting.capabilities());
        this.id = greeting.threadId();
        this.nonce = greeting.nonce();
        ClientExchange exchange = newExchange(String.valueOf(greeting.authMethod()), greeting.nonce());
        ByteBuf login = Unpooled.buffer();
        new LoginPacket(
                        capabilities,
                        1 << 24,
                        45,
                        ProxyEngine.CLIENT.user(),
                        exchange.initialResponse(),
                        "test",
                        exchange.method(),
                        attributes,
                        0)
                .write(login);
        send(1, ByteBufUtil.getBytes(login));
        String unused = finishLogin(exchange);
    }

    /** Returns the connection id from the greeting. */
    long id() {
        return id;
    }

    private static ClientExchange newExchange(String method, Nonce nonce) {
        LoginSecret password = new LoginSecret.Password(ProxyEngine.CLIENT.password());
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
                        newExchange(NativePassword.NAME, nonce).initialResponse()));
        return readPacket().body().unsignedByteAt(0) == OkPacket.HEADER;
    }

    /**
     * Sends {@code COM_CHANGE_USER} with a wrong authentication response.
     *
     * @param answerChallenge whether to answer the challenge that follows, with the correct password
     */
    void changeUserWithWrongResponse(boolean answerChallenge) throws IOException {
        Bytes wrong = NativePassword.computeResponse("wrong", nonce);
        if (answerChallenge) {
            String unused = changeUser(45, NativePassword.NAME, wrong);
        } else {
            sendCommand(CommandCode.CHANGE_USER, changeUserBody(45, NativePassword.NAME, wrong));
            ReceivedPacket unused = readPacket();
        }
    }

    private String changeUser(int collation, String method, Bytes response) throws IOException {
        sendCommand(CommandCode.CHANGE_USER, changeUserBody(collation, method, response));
        return finishLogin(newExchange(method, Nonce.random(new SecureRandom())));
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

    private String finishLogin(ClientExchange first) throws IOException {
        ClientExchange exchange = first;
        while (true) {
            ReceivedPacket reply = readPacket();
            Optional<Bytes> response = Optional.empty();
            switch (reply.body().unsignedByteAt(0)) {
                case OkPacket.HEADER -> {
                    return exchange.method();
                }
                case AuthSwitchRequest.HEADER -> {
                    AuthSwitchRequest request = AuthSwitchRequest.read(reply.buffer());
                    Nonce nonce = new Nonce(request.data().slice(0, Nonce.LENGTH));
                    exchange = newExchange(request.method(), nonce);
                    response = Optional.of(exchange.initialResponse());
                }
                case AuthMoreData.HEADER ->
                    response = exchange.onMoreData(
                            AuthMoreData.read(reply.buffer()).data());
                default -> throw new IOException("login refused: " + reply);
            }
            if (response.isPresent()) {
                send(reply.sequence() + 1, response.get().toByteArray());
            }
        }
    }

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

    /**
     * Logs in with the client account and the database {@code test}. Uses those {@code requested} capabilities that the
     * server offers.
     */
    static CommandClient connect(int port, Capabilities requested, Map<String, String> attributes) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(20_000);
        return new CommandClient(
                socket,
                requested.with(
                        Capability.PROTOCOL_41,
                        Capability.SECURE_CONNECTION,
                        Capability.PLUGIN_AUTH,
                        Capability.CONNECT_WITH_DB),
                attributes);
    }

    private void send(int sequence, byte[] body) throws IOException {
        ByteBuf packet = Unpooled.buffer();
        packet.writeMediumLE(body.length).writeByte(sequence).writeBytes(body);
        socket.getOutputStream().write(ByteBufUtil.getBytes(packet));
        socket.getOutputStream().flush();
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
            ReceivedPacket received = readPacket();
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

    private ReceivedPacket readPacket() throws IOException {
        int length = in.readUnsignedByte() | in.readUnsignedByte() << 8 | in.readUnsignedByte() << 16;
        int sequence = in.readUnsignedByte();
        return new ReceivedPacket(sequence, Bytes.of(in.readNBytes(length)));
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}

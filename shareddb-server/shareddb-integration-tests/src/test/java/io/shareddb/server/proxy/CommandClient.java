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

    private CommandClient(Socket socket, Capabilities wanted, Map<String, String> attributes) throws IOException {
        this.socket = socket;
        this.in = new DataInputStream(socket.getInputStream());
        Greeting greeting = Greeting.read(packet().buffer());
        this.capabilities = wanted.and(greeting.capabilities());
        this.id = greeting.threadId();
        this.nonce = greeting.nonce();
        ClientExchange exchange = exchange(String.valueOf(greeting.authMethod()), greeting.nonce());
        ByteBuf login = Unpooled.buffer();
        new LoginPacket(
                        capabilities,
                        1 << 24,
                        45,
                        ProxyEngine.CLIENT.user(),
                        exchange.answer(),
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

    private static ClientExchange exchange(String method, Nonce nonce) {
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
    boolean changeUserWithAnswer() throws IOException {
        tell(
                CommandCode.CHANGE_USER,
                changeOf(
                        45,
                        NativePassword.NAME,
                        exchange(NativePassword.NAME, nonce).answer()));
        return packet().body().at(0) == OkPacket.HEADER;
    }

    private String changeUser(int collation, String method, Bytes answer) throws IOException {
        tell(CommandCode.CHANGE_USER, changeOf(collation, method, answer));
        return finishLogin(exchange(method, Nonce.random(new SecureRandom())));
    }

    private static byte[] changeOf(int collation, String method, Bytes answer) {
        ByteBuf body = Unpooled.buffer();
        Fields.writeTerminatedString(body, ProxyEngine.CLIENT.user());
        body.writeByte(answer.length()).writeBytes(answer.toByteArray());
        Fields.writeTerminatedString(body, "test");
        body.writeShortLE(collation);
        Fields.writeTerminatedString(body, method);
        return ByteBufUtil.getBytes(body);
    }

    private String finishLogin(ClientExchange first) throws IOException {
        ClientExchange exchange = first;
        while (true) {
            Received verdict = packet();
            Optional<Bytes> answer = Optional.empty();
            switch (verdict.body().at(0)) {
                case OkPacket.HEADER -> {
                    return exchange.method();
                }
                case AuthSwitchRequest.HEADER -> {
                    AuthSwitchRequest request = AuthSwitchRequest.read(verdict.buffer());
                    Nonce nonce = new Nonce(request.data().slice(0, Nonce.LENGTH));
                    exchange = exchange(request.method(), nonce);
                    answer = Optional.of(exchange.answer());
                }
                case AuthMoreData.HEADER ->
                    answer = exchange.onMoreData(
                            AuthMoreData.read(verdict.buffer()).data());
                default -> throw new IOException("login refused: " + verdict);
            }
            if (answer.isPresent()) {
                send(verdict.sequence() + 1, answer.get().toByteArray());
            }
        }
    }

    /**
     * A packet from the server.
     *
     * @param body the packet without its header
     */
    record Received(int sequence, Bytes body) {
        ByteBuf buffer() {
            return body.toByteBuf();
        }

        @Override
        public String toString() {
            return sequence + ":" + body.toHex();
        }
    }

    /**
     * Logs in with the client account and the database {@code test}. Uses those {@code wanted} capabilities that the
     * server offers.
     */
    static CommandClient connect(int port, Capabilities wanted, Map<String, String> attributes) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(20_000);
        return new CommandClient(
                socket,
                wanted.with(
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
    void tell(int command, byte[] arguments) throws IOException {
        byte[] body = new byte[arguments.length + 1];
        body[0] = (byte) command;
        System.arraycopy(arguments, 0, body, 1, arguments.length);
        send(0, body);
    }

    /** Sends a command and reads its complete response. */
    List<Received> ask(int command, byte[] arguments) throws IOException {
        tell(command, arguments);
        ResponseTracker tracker = new ResponseTracker(capabilities);
        tracker.begin(command);
        List<Received> answer = new ArrayList<>();
        while (!tracker.isComplete()) {
            Received received = packet();
            answer.add(received);
            try {
                if (tracker.accept(received.buffer()) == ResponsePart.ERROR) {
                    break;
                }
            } catch (MalformedPacketException e) {
                throw new IOException("answer to command " + command + ": " + answer, e);
            }
        }
        return answer;
    }

    List<Received> ask(int command, String text) throws IOException {
        return ask(command, text.getBytes(StandardCharsets.UTF_8));
    }

    List<Received> query(String sql) throws IOException {
        return query(sql, QueryAttributes.NONE);
    }

    /**
     * Sends {@code sql} as {@code COM_QUERY} and reads the response.
     *
     * @param attributes sent only if query attributes were negotiated
     */
    List<Received> query(String sql, QueryAttributes attributes) throws IOException {
        ByteBuf body = Unpooled.buffer();
        new ComQuery(SqlText.of(sql), attributes, sendsAttributes()).write(body);
        return ask(CommandCode.QUERY, ByteBufUtil.getBytes(body.skipBytes(1)));
    }

    /**
     * Returns whether query attributes were negotiated. If so, each execution includes the number and the names of its
     * parameters.
     */
    boolean sendsAttributes() {
        return capabilities.has(Capability.QUERY_ATTRIBUTES);
    }

    private Received packet() throws IOException {
        int length = in.readUnsignedByte() | in.readUnsignedByte() << 8 | in.readUnsignedByte() << 16;
        int sequence = in.readUnsignedByte();
        return new Received(sequence, Bytes.of(in.readNBytes(length)));
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}

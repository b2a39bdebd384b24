package io.shareddb.server.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.shareddb.engine.Credentials;
import io.shareddb.protocol.auth.NativePassword;
import io.shareddb.protocol.capability.Capabilities;
import io.shareddb.protocol.capability.Capability;
import io.shareddb.protocol.handshake.Greeting;
import io.shareddb.protocol.handshake.LoginPacket;
import io.shareddb.protocol.packet.ErrPacket;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A client that can send arbitrary bytes and packets. */
public final class RawClient implements AutoCloseable {
    final Socket socket;
    final DataInputStream in;

    /** Connects to {@code port} on the loopback address. */
    public RawClient(int port) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(10_000);
        in = new DataInputStream(socket.getInputStream());
    }

    static RawClient loggedIn(int port) throws IOException {
        RawClient client = new RawClient(port);
        client.sendLogin(ProxyEngine.CLIENT);
        assertThat(client.expectPacket()[0]).isZero();
        return client;
    }

    /** Reads the greeting and sends a login packet, which also asks for the {@code extra} capabilities. */
    public void sendLogin(Credentials account, Capability... extra) throws IOException {
        Greeting greeting = Greeting.read(Unpooled.wrappedBuffer(expectPacket()));
        LoginPacket login = new LoginPacket(
                Capabilities.of(Capability.PROTOCOL_41, Capability.SECURE_CONNECTION, Capability.PLUGIN_AUTH)
                        .with(extra),
                1 << 24,
                45,
                account.user(),
                NativePassword.computeResponse(account.password(), greeting.nonce()),
                null,
                NativePassword.NAME,
                Map.of(),
                0);
        var body = Unpooled.buffer();
        login.write(body);
        send(1, ByteBufUtil.getBytes(body));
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

    /** Reads the next packet and returns its body, or null if the server has closed the connection. */
    public byte @Nullable [] readPacket() throws IOException {
        try {
            int length = in.readUnsignedByte() | in.readUnsignedByte() << 8 | in.readUnsignedByte() << 16;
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

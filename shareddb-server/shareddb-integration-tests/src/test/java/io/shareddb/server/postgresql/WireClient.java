package io.shareddb.server.postgresql;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.shareddb.engine.postgresql.wire.BackendMessages;
import io.shareddb.engine.postgresql.wire.ErrorResponse;
import io.shareddb.engine.postgresql.wire.Fields;
import io.shareddb.engine.postgresql.wire.FrontendMessages;
import io.shareddb.engine.postgresql.wire.Message;
import io.shareddb.engine.postgresql.wire.MessageWriter;
import io.shareddb.engine.postgresql.wire.StartupPacket;
import io.shareddb.junit.TestDatabase;
import io.shareddb.junit.TestNode;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.crypto.Mac;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

/** A blocking client that sends any sequence of messages, and describes the responses as text. */
final class WireClient implements AutoCloseable {
    private final Socket socket;
    private final DataInputStream in;
    private final ByteBuf out = Unpooled.buffer();
    private StartupPacket.CancelRequest key = new StartupPacket.CancelRequest(0, 0);
    private String servedBy = "";
    private String lastMessage = "";

    WireClient(int port) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(60_000);
        socket.setTcpNoDelay(true);
        in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
    }

    static WireClient open(TestNode node, TestDatabase database) throws IOException {
        return open(node.clientPort(), database);
    }

    static WireClient open(int port, TestDatabase database) throws IOException {
        return open(port, database, Map.of());
    }

    /** Opens a session that runs on {@code node} itself. */
    static WireClient openReadOnly(TestNode node, TestDatabase database) throws IOException {
        return open(node.clientPort(), database, Map.of("default_transaction_read_only", "on"));
    }

    /** Opens a session whose startup message also has {@code parameters}, which may replace the user. */
    static WireClient open(int port, TestDatabase database, Map<String, String> parameters) throws IOException {
        Map<String, String> all = new HashMap<>(
                Map.of("user", database.user(), "database", database.name(), "shareddb.report_origin", "on"));
        all.putAll(parameters);
        WireClient client = new WireClient(port);
        assertThat(client.logIn(all, database.password())).endsWith("ready I");
        return client;
    }

    /** Returns the process ID that the server has reported at the login. */
    int processId() {
        return key.processId();
    }

    /** Returns whether a response has arrived that the client has not read yet. */
    boolean hasInput() throws IOException {
        return in.available() > 0;
    }

    /** Logs in with SCRAM, and returns the responses to the proof. */
    List<String> logIn(Map<String, String> parameters, String password) throws IOException {
        new StartupPacket.StartupMessage(parameters).write(out);
        Message offer = next();
        if (offer.type() != BackendMessages.AUTHENTICATION) {
            return List.of(describe(offer));
        }
        String first = "n=,r=nonce";
        message('p')
                .string("SCRAM-SHA-256")
                .int32(first.length() + 3)
                .bytes(("n,," + first).getBytes(UTF_8))
                .end();
        String challenge = next().body().skipBytes(4).toString(UTF_8);
        String[] fields = challenge.split(",.=", -1);
        String last = "c=biws," + fields[0];
        var salting = new PBEKeySpec(
                password.toCharArray(), Base64.getDecoder().decode(fields[1]), Integer.parseInt(fields[2]), 256);
        message('p')
                .bytes((last + ",p=" + proof(salting, first + "," + challenge + "," + last)).getBytes(UTF_8))
                .end();
        return responses();
    }

    private static String proof(PBEKeySpec salting, String messages) {
        try {
            byte[] proof = hmac(
                    SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
                            .generateSecret(salting)
                            .getEncoded(),
                    "Client Key");
            byte[] signature = hmac(MessageDigest.getInstance("SHA-256").digest(proof), messages);
            for (int i = 0; i < proof.length; i++) {
                proof[i] ^= signature[i];
            }
            return Base64.getEncoder().encodeToString(proof);
        } catch (GeneralSecurityException e) {
            throw new AssertionError(e);
        }
    }

    private static byte[] hmac(byte[] secret, String text) throws GeneralSecurityException {
        Mac mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(secret, "HmacSHA256"));
        return mac.doFinal(text.getBytes(UTF_8));
    }

    /** Returns the buffer that is sent before the next read. */
    ByteBuf output() {
        return out;
    }

    MessageWriter message(char type) {
        return MessageWriter.begin(out, (byte) type);
    }

    WireClient parse(String name, String sql) {
        message('P').string(name).string(sql).int16(0).end();
        return this;
    }

    WireClient bind(String portal, String name) {
        message('B').string(portal).string(name).int16(0).int16(0).int16(0).end();
        return this;
    }

    WireClient execute(String portal, int maxRows) {
        message('E').string(portal).int32(maxRows).end();
        return this;
    }

    /** Binds and executes the statement {@code name}. */
    WireClient run(String name) {
        return bind("", name).execute("", 0);
    }

    List<String> sync() throws IOException {
        message('S').end();
        return responses();
    }

    void send(String sql) throws IOException {
        FrontendMessages.query(out, sql);
        flush();
    }

    List<String> query(String sql) throws IOException {
        send(sql);
        return responses();
    }

    /** Runs statements that must succeed, each as its own query. */
    void succeed(String... statements) throws IOException {
        for (String sql : statements) {
            assertThat(query(sql)).as(sql).noneMatch(line -> line.matches("(ERROR|FATAL|closed).*"));
        }
    }

    void flush() throws IOException {
        out.readBytes(socket.getOutputStream(), out.readableBytes()).clear();
    }

    Message next() throws IOException {
        flush();
        return Message.read(in, Message.MAX_BODY_BYTES);
    }

    /** Reads until the server is ready, asks for COPY data, or ends the session. */
    List<String> responses() throws IOException {
        List<String> lines = new ArrayList<>();
        String line;
        do {
            try {
                line = describe(next());
            } catch (EOFException e) {
                line = "closed";
            }
            lines.add(line);
        } while (!line.matches("ready .|G|FATAL .*|closed"));
        lines.removeIf(String::isEmpty);
        return lines;
    }

    /** Discards the responses until the server closes the connection or stays silent for {@code silence}. */
    void drain(Duration silence) throws IOException {
        flush();
        socket.setSoTimeout((int) silence.toMillis());
        try {
            in.transferTo(OutputStream.nullOutputStream());
        } catch (SocketTimeoutException | SocketException e) {
            socket.close();
        }
    }

    private String describe(Message message) {
        ByteBuf body = message.body();
        return switch (message.type()) {
            case 'Z' -> "ready " + (char) body.readByte();
            case 'C' -> Fields.string(body);
            case 'D' -> BackendMessages.readDataRow(body).toString();
            case 'E', 'N' -> {
                ErrorResponse error = ErrorResponse.read(body);
                lastMessage = error.message();
                yield error.toString().split(":", 2)[0];
            }
            case 'K' -> {
                key = StartupPacket.CancelRequest.readKey(body);
                yield "";
            }
            case 'S' -> {
                String name = Fields.string(body);
                String value = Fields.string(body);
                servedBy = name.equals("shareddb.served_by") ? value : servedBy;
                yield name.startsWith("shareddb.") ? "" : name + "=" + value;
            }
            default -> String.valueOf((char) message.type());
        };
    }

    /** Returns the text of the last error or notice. */
    String lastMessage() {
        return lastMessage;
    }

    /** Returns {@code leader} or {@code follower} for the last response. */
    String servedBy() {
        return servedBy;
    }

    /** Sends this session's cancel request to {@code node}, and waits until the node has handled it. */
    void cancelThrough(TestNode node) throws IOException {
        try (WireClient other = new WireClient(node.clientPort())) {
            key.write(other.out);
            assertThat(other.responses()).containsExactly("closed");
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}

package io.shareddb.server.mongodb;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.engine.mongodb.wire.Message;
import io.shareddb.junit.TestNode;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Base64;
import javax.crypto.Mac;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonString;
import org.bson.RawBsonDocument;
import org.bson.codecs.BsonDocumentCodec;

/** One connection without a driver, so that nothing retries or reconnects. */
final class WireClient implements AutoCloseable {
    private static final int OP_QUERY = 2004;

    private final Socket socket;
    private String legacyDatabase = "";

    WireClient(TestNode node) throws IOException {
        socket = new Socket(node.host(), node.clientPort());
        socket.setSoTimeout(60_000);
    }

    /** Sends the following commands as {@code OP_QUERY} to {@code database}. An empty name selects {@code OP_MSG}. */
    void setLegacyDatabase(String database) {
        legacyDatabase = database;
    }

    BsonDocument call(String fields) throws IOException {
        BsonDocument command = BsonDocument.parse("{" + fields + "}");
        if (!legacyDatabase.isEmpty()) {
            return call(legacyQuery(command));
        }
        command.putIfAbsent("$db", new BsonString("admin"));
        return call(Message.request(command).bytes());
    }

    private byte[] legacyQuery(BsonDocument command) {
        byte[] namespace = (legacyDatabase + ".$cmd\0").getBytes(UTF_8);
        ByteBuffer body = new RawBsonDocument(command, new BsonDocumentCodec())
                .getByteBuffer()
                .asNIO();
        int length = Message.HEADER_BYTES + 3 * Integer.BYTES + namespace.length + body.remaining();
        ByteBuffer query = ByteBuffer.allocate(length).order(ByteOrder.LITTLE_ENDIAN);
        query.putInt(length).putInt(1).putInt(0).putInt(OP_QUERY);
        return query.putInt(0).put(namespace).putInt(0).putInt(-1).put(body).array();
    }

    BsonDocument call(byte[] request) throws IOException {
        socket.getOutputStream().write(request);
        DataInputStream in = new DataInputStream(socket.getInputStream());
        int length = in.readInt();
        byte[] reply =
                ByteBuffer.allocate(Integer.reverseBytes(length)).putInt(length).array();
        in.readFully(reply, 4, reply.length - 4);
        return Message.readReply(reply).body().decode();
    }

    /** Sends a command with the flag {@code moreToCome}, which asks for no reply. */
    void send(String fields) throws IOException {
        byte[] request = Message.request(BsonDocument.parse("{" + fields + "}")).bytes();
        request[Message.HEADER_BYTES] = 2;
        socket.getOutputStream().write(request);
    }

    /** Returns the error code of the reply, or 0. */
    int code(String fields) throws IOException {
        return call(fields).getInt32("code", new BsonInt32(0)).getValue();
    }

    String address() {
        return socket.getLocalAddress().getHostAddress() + ":" + socket.getLocalPort();
    }

    boolean isClosedByNode() throws IOException {
        return socket.getInputStream().read() < 0;
    }

    /** The second step of a login, and the signature with which the server must answer it. */
    record Proof(String command, String serverFinal) {}

    Proof startLogin(String user, String password) throws IOException, GeneralSecurityException {
        String first = "n=" + user + ",r=nonce";
        String challenge =
                payloadOf(call("saslStart: 1, mechanism: 'SCRAM-SHA-256', options: {skipEmptyExchange: true}, "
                        + payload("n,," + first)));
        String[] parts = challenge.split(",", -1);
        PBEKeySpec spec = new PBEKeySpec(
                password.toCharArray(),
                Base64.getDecoder().decode(parts[1].substring(2)),
                Integer.parseInt(parts[2].substring(2)),
                256);
        byte[] salted = SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
                .generateSecret(spec)
                .getEncoded();
        String last = "c=biws," + parts[0];
        String transcript = String.join(",", first, challenge, last);
        byte[] key = hmac(salted, "Client Key");
        byte[] proof = hmac(MessageDigest.getInstance("SHA-256").digest(key), transcript);
        for (int i = 0; i < proof.length; i++) {
            proof[i] ^= key[i];
        }
        Base64.Encoder base64 = Base64.getEncoder();
        return new Proof(
                "saslContinue: 1, conversationId: 1, " + payload(last + ",p=" + base64.encodeToString(proof)),
                "v=" + base64.encodeToString(hmac(hmac(salted, "Server Key"), transcript)));
    }

    void finishLogin(Proof proof) throws IOException {
        assertThat(payloadOf(call(proof.command()))).isEqualTo(proof.serverFinal());
    }

    static String payload(String text) {
        return "payload: BinData(0, '" + Base64.getEncoder().encodeToString(text.getBytes(UTF_8)) + "')";
    }

    private static String payloadOf(BsonDocument reply) {
        assertThat(reply).containsKey("payload");
        return new String(reply.getBinary("payload").getData(), UTF_8);
    }

    private static byte[] hmac(byte[] key, String text) throws GeneralSecurityException {
        Mac mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(key, "HmacSHA256"));
        return mac.doFinal(text.getBytes(UTF_8));
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}

package io.shareddb.proxy.mongodb.auth;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.shareddb.engine.mongodb.process.KeyFile;
import io.shareddb.engine.mongodb.wire.BsonCursor;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.bson.BsonDocument;
import org.bson.Document;

/**
 * Logs a new connection to this node's engine in as a client, without the client's password. The client's earlier proof
 * and the engine's stored key together yield the client's key, which answers a new challenge. Thread-safe.
 */
public final class LoginReplay {
    private static final String CLIENT_KEY = "Client Key";

    /** A connection to the engine. */
    @FunctionalInterface
    public interface Connection {
        /** Sends a command from any thread. The stage fails unless the reply is a success or a denied login. */
        CompletionStage<BsonCursor> call(Document command);
    }

    /** The keys of a verified client. {@code clientKey} receives the new challenge, and may block. */
    private record Keys(Function<String, byte[]> clientKey, String serverFinal) {}

    private final LocalEngine engine;
    private final KeyFile keyFile;

    public LoginReplay(LocalEngine engine, KeyFile keyFile) {
        this.engine = engine;
        this.keyFile = keyFile;
    }

    /**
     * Restores {@code identity} on a new connection.
     *
     * @return the server's final message in the client's own conversation, or an empty string without a login; empty
     *     if the login is denied
     */
    public CompletionStage<Optional<String>> restore(Identity identity, Connection connection) {
        CompletionStage<?> greeted = identity.client().isEmpty()
                ? CompletableFuture.completedFuture(true)
                : connection.call(new Document("hello", 1)
                        .append("client", identity.client().get())
                        .append("$db", "admin"));
        if (identity.login().isEmpty()) {
            return greeted.thenApply(reply -> Optional.of(""));
        }
        Conversation login = identity.login().get();
        return greeted.thenApplyAsync(
                        reply -> login.isSystem() ? systemKeys(login) : userKeys(login), engine.executor())
                .thenCompose(keys -> keys.isEmpty()
                        ? CompletableFuture.completedFuture(Optional.empty())
                        : logIn(login, keys.get(), connection));
    }

    /** Reads the leader's reply to {@link Identity#write}, with the same result as {@link #restore}. */
    public static Optional<String> result(BsonCursor reply) {
        return reply.find("done").number(0) == 0 ? Optional.empty() : Optional.of(Scram.payload(reply));
    }

    /** Returns the reply that completes a conversation. */
    public static BsonDocument completion(String serverFinal) {
        return new Document("conversationId", 1)
                .append("done", true)
                .append("payload", serverFinal.getBytes(ISO_8859_1))
                .append("ok", 1.0)
                .toBsonDocument();
    }

    private Optional<Keys> userKeys(Conversation login) {
        Base64.Decoder base64 = Base64.getDecoder();
        return engine.findUser(login.database(), login.user())
                .map(user ->
                        user.getEmbedded(List.of("credentials", login.scram().mechanism()), Document.class))
                .flatMap(stored -> login.clientKey(base64.decode(stored.getString("storedKey")))
                        .map(key ->
                                new Keys(challenge -> key, sign(login, base64.decode(stored.getString("serverKey"))))));
    }

    /** Derives the keys from the key file, because each engine chooses its own salt for the internal account. */
    private Optional<Keys> systemKeys(Conversation login) {
        Scram scram = Scram.SHA256;
        for (String password : keyFile.keys()) {
            byte[] salted = Scram.saltPassword(password, login.transcript());
            if (login.clientKey(scram.hash(scram.hmac(salted, CLIENT_KEY))).isPresent()) {
                return Optional.of(new Keys(
                        challenge -> scram.hmac(Scram.saltPassword(password, challenge), CLIENT_KEY),
                        sign(login, scram.hmac(salted, "Server Key"))));
            }
        }
        return Optional.empty();
    }

    private static String sign(Conversation login, byte[] serverKey) {
        return "v=" + Base64.getEncoder().encodeToString(login.scram().hmac(serverKey, login.transcript()));
    }

    private CompletionStage<Optional<String>> logIn(Conversation login, Keys keys, Connection connection) {
        Scram scram = login.scram();
        String first = firstAttribute(login.transcript()) + ",r=" + UUID.randomUUID();
        Document start = step("saslStart", login, "n,," + first)
                .append("mechanism", scram.mechanism())
                .append("options", new Document("skipEmptyExchange", true));
        return connection
                .call(start)
                .thenComposeAsync(
                        reply -> {
                            String challenge = Scram.payload(reply);
                            if (challenge.isEmpty()) {
                                return CompletableFuture.completedFuture(reply);
                            }
                            String last = "c=biws," + firstAttribute(challenge);
                            byte[] key = keys.clientKey().apply(challenge);
                            byte[] proof = scram.mask(key, scram.hash(key), String.join(",", first, challenge, last));
                            String payload = last + ",p=" + Base64.getEncoder().encodeToString(proof);
                            return connection.call(
                                    step("saslContinue", login, payload).append("conversationId", 1));
                        },
                        engine.executor())
                .thenApply(reply -> result(reply).map(accepted -> keys.serverFinal()));
    }

    private static String firstAttribute(String message) {
        return message.substring(0, message.indexOf(','));
    }

    private static Document step(String command, Conversation login, String payload) {
        return new Document(command, 1)
                .append("payload", payload.getBytes(ISO_8859_1))
                .append("$db", login.database());
    }
}

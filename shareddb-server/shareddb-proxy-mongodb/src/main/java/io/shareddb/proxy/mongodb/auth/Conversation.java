package io.shareddb.proxy.mongodb.auth;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.shareddb.engine.mongodb.process.KeyFile;
import io.shareddb.engine.mongodb.wire.BsonCursor;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.bson.Document;

/**
 * The messages of one SCRAM login so far. They contain no secret: the client's key can be derived from them only
 * together with the key that the engine stores.
 *
 * @param transcript the messages, joined as in SCRAM's {@code AuthMessage}
 * @param proof the client's proof in Base64; empty until the client has sent it
 */
public record Conversation(Scram scram, String database, String user, String transcript, String proof) {
    /** The optional authorization identity {@code a} must be the user's own name, as in the engine. */
    private static final Pattern CLIENT_FIRST = Pattern.compile(
            "[ny],(?:a=([^,]{1,1024})(?=,n=\\1,))?,(?<bare>n=(?<user>[^,\\x00]{1,1024}),r=[^,]{1,1024})");

    private static final Pattern CLIENT_FINAL =
            Pattern.compile("(c=[^,]{4,2048},r=[^,]{1,2048}),p=([A-Za-z0-9+/]{27}=|[A-Za-z0-9+/]{43}=)");

    /** Reads a {@code saslStart}. The result is empty for other mechanisms and for invalid messages. */
    static Optional<Conversation> start(BsonCursor step, String database) {
        Matcher first = CLIENT_FIRST.matcher(Scram.payload(step));
        if (!first.matches()) {
            return Optional.empty();
        }
        String user = new String(first.group("user").getBytes(ISO_8859_1), UTF_8)
                .replace("=2C", ",")
                .replace("=3D", "=");
        return Scram.named(step.find("mechanism").string())
                .map(scram -> new Conversation(scram, database, user, first.group("bare"), ""));
    }

    Conversation withChallenge(BsonCursor reply) {
        return new Conversation(scram, database, user, transcript + "," + Scram.payload(reply), "");
    }

    Optional<Conversation> withProof(BsonCursor step) {
        Matcher last = CLIENT_FINAL.matcher(Scram.payload(step));
        return last.matches()
                ? Optional.of(new Conversation(scram, database, user, transcript + "," + last.group(1), last.group(2)))
                : Optional.empty();
    }

    /** Recovers the client's key. The result is empty unless the proof is valid for {@code storedKey}. */
    Optional<byte[]> clientKey(byte[] storedKey) {
        byte[] key = scram.mask(Base64.getDecoder().decode(proof), storedKey, transcript);
        return MessageDigest.isEqual(scram.hash(key), storedKey) ? Optional.of(key) : Optional.empty();
    }

    boolean isSystem() {
        return user.equals(KeyFile.USER) && database.equals("local");
    }

    static Conversation read(BsonCursor fields) {
        return new Conversation(
                Scram.valueOf(fields.find("scram").string()),
                fields.find("db").string(),
                fields.find("user").string(),
                Scram.payload(fields),
                fields.find("proof").string());
    }

    Document write() {
        return new Document("scram", scram.name())
                .append("db", database)
                .append("user", user)
                .append("payload", transcript.getBytes(ISO_8859_1))
                .append("proof", proof);
    }

    @Override
    public String toString() {
        return "Conversation[" + user + "]";
    }
}

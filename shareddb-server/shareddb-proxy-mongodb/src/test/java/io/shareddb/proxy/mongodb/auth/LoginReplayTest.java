package io.shareddb.proxy.mongodb.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.engine.mongodb.process.KeyFile;
import io.shareddb.engine.mongodb.wire.Message;
import io.shareddb.proxy.FakeHost;
import java.net.InetSocketAddress;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.bson.BsonDocument;
import org.bson.Document;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests logins of the internal account during a rotation of the cluster secret. */
class LoginReplayTest {
    private static final String CHALLENGE = "r=ab,s=c2FsdA==,i=1";
    private static final String TRANSCRIPT = "n=__system,r=a," + CHALLENGE + ",c=biws,r=ab";

    private final List<Document> commands = new CopyOnWriteArrayList<>();

    private Optional<String> restore(String password, BsonDocument engineReply) {
        Scram scram = Scram.SHA256;
        byte[] key = scram.hmac(Scram.saltPassword(password, TRANSCRIPT), "Client Key");
        String proof = Base64.getEncoder().encodeToString(scram.mask(key, scram.hash(key), TRANSCRIPT));
        Conversation login = new Conversation(scram, "local", KeyFile.USER, TRANSCRIPT, proof);
        Identity identity = new Identity(new InetSocketAddress(0), Optional.empty(), Optional.of(login));
        try (LocalEngine engine = new LocalEngine(new FakeHost())) {
            return new LoginReplay(engine, new KeyFile(List.of("current", "previous")))
                    .restore(identity, command -> {
                        commands.add(command);
                        return CompletableFuture.completedFuture(
                                Message.request(engineReply).body());
                    })
                    .toCompletableFuture()
                    .join();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"current", "previous"})
    void eitherKeyLogsIn(String key) {
        assertThat(restore(key, LoginReplay.completion(CHALLENGE)).orElseThrow())
                .startsWith("v=");
    }

    @Test
    void proofOfAnotherKeyNeverReachesTheEngine() {
        assertThat(restore("guess", LoginReplay.completion(CHALLENGE))).isEmpty();
        assertThat(commands).isEmpty();
    }

    @Test
    void engineCanDenyAValidProof() {
        assertThat(restore("current", BsonDocument.parse("{ok: 0, code: 18}"))).isEmpty();
    }
}

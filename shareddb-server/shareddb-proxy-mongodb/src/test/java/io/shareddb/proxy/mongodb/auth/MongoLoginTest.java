package io.shareddb.proxy.mongodb.auth;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.engine.mongodb.wire.Message;
import io.shareddb.proxy.mongodb.command.Command;
import io.shareddb.proxy.mongodb.command.ProxyError;
import java.net.InetSocketAddress;
import java.util.Base64;
import java.util.Optional;
import org.bson.BsonBinary;
import org.bson.BsonDocument;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MongoLoginTest {
    private static final String PROOF = "c=biws,r=ab,p=" + "A".repeat(43) + "=";

    private final Login login = new Login(new InetSocketAddress(0), user -> true);

    private static Message message(String fields, String payload) {
        return Message.request(
                BsonDocument.parse("{" + fields + "}").append("payload", new BsonBinary(payload.getBytes(UTF_8))));
    }

    private static Message start(String mechanism, String payload) {
        return message("saslStart: 1, $db: 'admin', mechanism: '" + mechanism + "'", payload);
    }

    private static Message startAs(String user) {
        return start("SCRAM-SHA-256", "n,,n=" + user + ",r=a");
    }

    private static Message proceed(String payload) {
        return message("saslContinue: 1", payload);
    }

    private Optional<ProxyError> refusalOf(Message request) {
        return login.onRequest(Command.of(request), request.body());
    }

    private Login.Result exchange(Message request, String status, String payload) {
        assertThat(refusalOf(request)).isEmpty();
        return login.onReply(Command.of(request), message(status, payload).body());
    }

    private void receiveChallenge() {
        assertThat(exchange(startAs("app"), "ok: 1", "r=ab,s=c2FsdA==,i=4096")).isEqualTo(Login.Result.NONE);
    }

    @Test
    void loginWhoseUserTheProxyCannotReadIsRefused() {
        assertThat(refusalOf(start("PLAIN", "n,,n=app,r=a"))).isPresent();
        assertThat(refusalOf(start("SCRAM-SHA-256", "n,a=root,n=app,r=a"))).isPresent();
        assertThat(refusalOf(startAs("root\0app"))).isPresent();
    }

    @Test
    void firstMessageMayNameTheUserTwiceOrBeInBase64() {
        assertThat(refusalOf(start("SCRAM-SHA-256", "n,a=app,n=app,r=a"))).isEmpty();
        assertThat(login.user()).isEqualTo("app");

        String start = "{saslStart: 1, $db: 'shop', mechanism: 'SCRAM-SHA-1', payload: '%s'}";
        String payload = Base64.getEncoder().encodeToString("n,,n=other,r=a".getBytes(UTF_8));
        assertThat(refusalOf(Message.request(BsonDocument.parse(start.formatted(payload)))))
                .isEmpty();
        assertThat(login.user()).isEqualTo("shop.other");
        assertThat(refusalOf(Message.request(BsonDocument.parse(start.formatted("?")))))
                .isPresent();
    }

    @Test
    void proofNeedsAChallenge() {
        assertThat(refusalOf(proceed(PROOF))).contains(ProxyError.WRONG_PASSWORD);

        assertThat(exchange(startAs("unknown"), "ok: 0, code: 18", "")).isEqualTo(Login.Result.DENIED);
        assertThat(refusalOf(proceed(PROOF))).contains(ProxyError.WRONG_PASSWORD);
    }

    @Test
    void challengeAllowsOneWellFormedProof() {
        receiveChallenge();

        assertThat(refusalOf(proceed("c=biws,r=ab,p="))).contains(ProxyError.WRONG_PASSWORD);
        assertThat(exchange(proceed(PROOF), "ok: 0, code: 18", "")).isEqualTo(Login.Result.DENIED);
        assertThat(refusalOf(proceed(PROOF))).contains(ProxyError.WRONG_PASSWORD);
        assertThat(login.identity().login()).isEmpty();
    }

    @Test
    void connectionKeepsItsFirstUser() {
        receiveChallenge();
        assertThat(exchange(proceed(PROOF), "ok: 1", "v=signature")).isEqualTo(Login.Result.ACCEPTED);

        assertThat(exchange(proceed(""), "ok: 1", ""))
                .as("the last step of an older driver")
                .isEqualTo(Login.Result.NONE);
        assertThat(refusalOf(startAs("root"))).isPresent();
        assertThat(login.isLoggedIn()).isTrue();
        assertThat(login.user()).isEqualTo("app");
    }

    @ParameterizedTest
    @CsvSource({"local, __system, true", "shop, __system, false", "local, app, false"})
    void internalAccountIsIdentifiedByNameAndDatabase(String database, String user, boolean internal) {
        assertThat(Conversation.start(startAs(user).body(), database).map(Conversation::isSystem))
                .contains(internal);
    }
}

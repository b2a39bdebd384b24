package io.shareddb.proxy.mongodb.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import io.shareddb.engine.mongodb.wire.Message;
import io.shareddb.proxy.FakeHost;
import io.shareddb.proxy.core.FailedLogins;
import io.shareddb.proxy.endpoint.Origin;
import io.shareddb.proxy.mongodb.auth.Login;
import io.shareddb.proxy.mongodb.command.Command;
import io.shareddb.proxy.mongodb.command.ProxyError;
import java.net.InetSocketAddress;
import org.bson.BsonDocument;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests a node with {@code LOGIN_ON_LEADER_ONLY} that allows one client address. */
class LoginRulesTest {
    private static final String ALLOWED = "192.0.2.1";
    private static final Command PROOF = Command.of(Message.request(BsonDocument.parse("{saslContinue: 1}")));

    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final FakeHost fakeHost = new FakeHost();
    private final ProxyNode node = TestNodes.create(fakeHost, ALLOWED, true);

    @AfterEach
    void close() {
        channel.finishAndReleaseAll();
        node.engine().close();
    }

    private LoginRules rules(Origin origin, String host) {
        return new LoginRules(node, origin, new InetSocketAddress(host, 0).getAddress());
    }

    private String refusal(Origin origin, String host) {
        return rules(origin, host)
                .checkAnonymous(PROOF, "app", channel)
                .map(ProxyError::message)
                .orElse("");
    }

    @Test
    void clientMustBeAllowed() {
        assertThat(refusal(Origin.CLIENT, ALLOWED)).isEmpty();
        assertThat(refusal(Origin.CLIENT, "192.0.2.2")).contains("192.0.2.2 is not in ALLOWED_CLIENTS");
    }

    @Test
    void followerRefusesClientsButNotItsApi() {
        fakeHost.follow();

        assertThat(refusal(Origin.CLIENT, ALLOWED)).contains("only the leader accepts clients");
        assertThat(refusal(Origin.API, "127.0.0.1")).isEmpty();
    }

    @Test
    void clientThatKeepsGuessingGetsNoVerdict() {
        LoginRules client = rules(Origin.CLIENT, ALLOWED);
        for (int guess = 0; guess < 6; guess++) {
            assertThat(client.verdictDelay("app", Login.Result.DENIED)).isPresent();
        }

        assertThat(refusal(Origin.CLIENT, ALLOWED)).contains(FailedLogins.REFUSAL);
        assertThat(client.verdictDelay("app", Login.Result.ACCEPTED)).isEmpty();
    }
}

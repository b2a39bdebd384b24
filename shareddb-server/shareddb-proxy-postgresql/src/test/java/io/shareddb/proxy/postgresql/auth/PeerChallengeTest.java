package io.shareddb.proxy.postgresql.auth;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.shareddb.engine.postgresql.wire.BackendMessages;
import io.shareddb.engine.postgresql.wire.MalformedMessageException;
import io.shareddb.engine.postgresql.wire.Message;
import io.shareddb.engine.postgresql.wire.StartupPacket;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PeerChallengeTest {
    private static final StartupPacket STARTUP = new StartupPacket.StartupMessage(Map.of("shareddb_role", "alice"));

    private final SecureRandom random = new SecureRandom();
    private final ByteBuf wire = Unpooled.buffer();

    private ByteBuf received() {
        return requireNonNull(Message.poll(wire, 1_000)).body().copy();
    }

    private Challenge.Verdict answer(PeerChallenge.Response client) {
        Challenge server = new PeerChallenge(List.of("new", "old"), STARTUP, random);
        server.start(wire);
        assertThat(client.onRequest(received(), wire)).isFalse();
        return server.onAnswer(received(), wire);
    }

    @Test
    void bothSidesProveAnAcceptedKey() {
        var client = new PeerChallenge.Response("old", STARTUP, random);
        assertThat(answer(client)).isEqualTo(Challenge.Verdict.ACCEPTED);
        assertThat(client.onRequest(received(), wire)).isTrue();
    }

    @Test
    void wrongKeyOrChangedStartupMessageIsDenied() {
        StartupPacket other = new StartupPacket.StartupMessage(Map.of("shareddb_role", "bob"));
        assertThat(answer(new PeerChallenge.Response("wrong", STARTUP, random))).isEqualTo(Challenge.Verdict.DENIED);
        assertThat(answer(new PeerChallenge.Response("new", other, random))).isEqualTo(Challenge.Verdict.DENIED);
    }

    @Test
    void serverCannotSkipItsProof() {
        BackendMessages.authenticationOk(wire);
        var client = new PeerChallenge.Response("new", STARTUP, random);
        assertThatThrownBy(() -> client.onRequest(received(), wire)).isInstanceOf(MalformedMessageException.class);
    }
}

package io.shareddb.proxy.mongodb.session;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.shareddb.engine.mongodb.wire.Message;
import io.shareddb.proxy.FakeHost;
import io.shareddb.proxy.core.FailedLogins;
import io.shareddb.proxy.endpoint.Origin;
import io.shareddb.proxy.mongodb.auth.LoginReplay;
import io.shareddb.proxy.mongodb.command.Command;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.concurrent.TimeUnit;
import org.bson.BsonBinary;
import org.bson.BsonDocument;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests a login on a follower whose proof has reached the leader. The test plays the leader's proxy. */
class SessionLoginTest {
    private static final InetSocketAddress ADDRESS = new InetSocketAddress("192.0.2.1", 4711);

    private final FakeHost host = new FakeHost();
    private final ProxyNode node = TestNodes.create(host, "192.0.2.1", false);
    private final EmbeddedChannel client = new EmbeddedChannel() {
        @Override
        protected SocketAddress remoteAddress0() {
            return ADDRESS;
        }
    };
    private final Message start = request("saslStart: 1, mechanism: 'SCRAM-SHA-256'", "n,,n=app,r=a");
    private final Message proof = request("saslContinue: 1", "c=biws,r=ab,p=" + "A".repeat(43) + "=");

    @BeforeEach
    void sendProof() {
        client.freezeTime();
        host.follow();
        Session.accept(node, new Link(client), Origin.CLIENT);
        client.writeInbound(Unpooled.wrappedBuffer(start.bytes()));
        respond(start, ""); // The leader accepts the stream.
        respond(start, "r=ab,s=c2FsdA==,i=4096");
        assertThat(received()).contains("r=ab");
        client.writeInbound(Unpooled.wrappedBuffer(proof.bytes()));
    }

    @AfterEach
    void close() {
        client.finishAndReleaseAll();
        host.streams.forEach(EmbeddedChannel::finishAndReleaseAll);
        node.engine().close();
    }

    @Test
    void rightPasswordWaitsAfterAWrongOne() {
        guessOnOtherConnections(1);
        respond(proof, "v=signature");
        assertThat(received()).isEmpty();

        client.advanceTimeBy(100, TimeUnit.MILLISECONDS);
        client.runPendingTasks();

        assertThat(received()).contains("v=signature");
    }

    @Test
    void clientThatWasBlockedMeanwhileGetsNoVerdictAndRunsNoCommand() {
        guessOnOtherConnections(6);
        host.streams.get(0).releaseOutbound();
        client.writeInbound(Unpooled.wrappedBuffer(request("find: 'c'", "").bytes()));

        respond(proof, "v=signature");

        assertThat(received()).contains(FailedLogins.REFUSAL).doesNotContain("v=signature");
        assertThat(drain(host.streams.get(0))).isEmpty();
    }

    private void guessOnOtherConnections(int guesses) {
        for (int i = 0; i < guesses; i++) {
            assertThat(node.failedLogins().schedule(ADDRESS.getAddress(), "app", false))
                    .isPresent();
        }
    }

    private static Message request(String fields, String payload) {
        return Message.request(BsonDocument.parse("{" + fields + ", $db: 'admin'}")
                .append("payload", new BsonBinary(payload.getBytes(UTF_8))));
    }

    private void respond(Message request, String payload) {
        Message reply = Command.of(request).envelope().reply(LoginReplay.completion(payload));
        host.streams.get(0).writeInbound(Unpooled.wrappedBuffer(reply.bytes()));
        client.runPendingTasks();
    }

    private String received() {
        return drain(client);
    }

    private static String drain(EmbeddedChannel channel) {
        StringBuilder text = new StringBuilder();
        for (ByteBuf bytes = channel.readOutbound(); bytes != null; bytes = channel.readOutbound()) {
            text.append(bytes.toString(UTF_8));
            bytes.release();
        }
        return text.toString();
    }
}

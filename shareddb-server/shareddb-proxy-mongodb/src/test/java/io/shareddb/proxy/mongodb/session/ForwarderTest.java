package io.shareddb.proxy.mongodb.session;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.shareddb.engine.mongodb.wire.Message;
import io.shareddb.proxy.FakeHost;
import io.shareddb.proxy.WireProtocol;
import io.shareddb.proxy.config.AddressAllowList;
import io.shareddb.proxy.config.ProxyConfig;
import io.shareddb.proxy.endpoint.Origin;
import io.shareddb.proxy.endpoint.Pump;
import io.shareddb.proxy.mongodb.auth.Login;
import io.shareddb.proxy.mongodb.auth.LoginReplay;
import io.shareddb.proxy.mongodb.command.Command;
import io.shareddb.proxy.mongodb.command.ProxyError;
import io.shareddb.proxy.mongodb.command.ReplyStatus;
import io.shareddb.proxy.stats.ProxyCounter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Checks the outcome that a follower reports to its client. The test plays the leader's proxy. */
class ForwarderTest {
    private static final String WRITE = "insert: 'c'";
    private static final String NUMBERED = ", txnNumber: {$numberLong: '1'}";
    private static final String IN_TRANSACTION = NUMBERED + ", autocommit: false";

    private final EmbeddedChannel client = new EmbeddedChannel();
    private final FakeHost host = new FakeHost();
    private final List<EmbeddedChannel> streams = host.streams;
    private final ProxyNode node = ProxyNode.create(
            ProxyConfig.of("127.0.0.1", 0, AddressAllowList.parse("127.0.0.1")),
            new WireProtocol.LoginPolicy(user -> true, false, "", () -> true, () -> List.of("key")),
            host);
    private final Link link = new Link(client);
    private Forwarder forwarder = forwarder(Origin.CLIENT);

    @BeforeEach
    void follow() {
        host.follow();
    }

    @AfterEach
    void close() {
        forwarder.close();
        link.close();
        streams.forEach(EmbeddedChannel::finishAndReleaseAll);
        client.finishAndReleaseAll();
    }

    @Test
    void lostWriteHasAnUnknownOutcomeAndIsNotRepeated() {
        Exchange write = exchange(WRITE);
        deliverAndLose(write);

        assertError(write, "the outcome is unknown");
        assertThat(node.metrics().count(ProxyCounter.UNKNOWN_OUTCOMES)).isOne();
    }

    @Test
    void lostStatementLetsTheDriverRestartItsTransaction() {
        Exchange write = exchange(WRITE + IN_TRANSACTION);
        deliverAndLose(write);

        assertError(write, "the primary was lost", "TransientTransactionError");
        assertThat(node.metrics().count(ProxyCounter.ROLLBACKS)).isOne();
    }

    @Test
    void lostCommitLetsTheDriverRepeatOnlyTheCommit() {
        Exchange commit = exchange("commitTransaction: 1, writeConcern: {w: 1}" + IN_TRANSACTION);
        deliverAndLose(commit);

        assertError(commit, "the outcome is unknown", "RetryableWriteError");
        assertThat(node.metrics().count(ProxyCounter.UNKNOWN_OUTCOMES)).isOne();
    }

    @Test
    void retryableWriteHasAnUnknownOutcomeAfterThreeLostConnections() {
        Exchange write = exchange(WRITE + NUMBERED);
        for (int i = 0; i < 3; i++) {
            deliverAndLose(write);
        }

        assertError(write, "the outcome is unknown", "RetryableWriteError");
    }

    @Test
    void discardedRequestIsLeftToTheDriver() {
        Exchange write = exchange(WRITE + NUMBERED);
        deliver(write);
        write.discardRequest();
        loseConnection(write);

        assertError(write, "the outcome is unknown", "RetryableWriteError");
    }

    @Test
    void refusedRetryDoesNotClaimThatNothingWasWritten() {
        Exchange write = exchange(WRITE + NUMBERED);
        deliverAndLose(write);
        deliver(write);
        respond(write, ProxyError.refusedForNow(write.command(), "the disk is full"));

        assertError(write, "the outcome is unknown", "RetryableWriteError");
    }

    @Test
    void writeThatReachedNoEngineIsRepeatedAndStaysUnexecuted() {
        Exchange write = exchange(WRITE);
        deliver(write);
        respond(write, ProxyError.notExecuted(write.command(), "deposed"));
        deliver(write);
        respond(write, ProxyError.refusedForNow(write.command(), "the disk is full"));

        assertError(write, "the disk is full", "NoWritesPerformed");
    }

    @Test
    void writeInterruptedByAStepDownHasAnUnknownOutcome() {
        Exchange write = exchange(WRITE);
        deliver(write);
        respond(write, new ProxyError(189, "PrimarySteppedDown", "stepped down", List.of()));

        assertError(write, "the outcome is unknown");
    }

    @Test
    void timeoutBeforeTheFirstAttemptReportsThatNothingWasWritten() {
        Exchange write = exchange(WRITE);
        exceedLeaderWait(write);

        assertError(write, "the command was not executed", "NoWritesPerformed");
    }

    @Test
    void timeoutAfterALostAttemptReportsAnUnknownOutcome() {
        Exchange write = exchange(WRITE + NUMBERED);
        deliverAndLose(write);
        exceedLeaderWait(write);

        assertError(write, "the outcome is unknown", "RetryableWriteError");
    }

    @Test
    void silentLeaderLeavesTheOutcomeUnknown() {
        Exchange write = exchange(WRITE);
        deliver(write);
        exceedLeaderWait(write);

        assertError(write, "the outcome is unknown");
    }

    @Test
    void failedUnacknowledgedWriteEndsTheConnection() {
        byte[] bytes = exchange(WRITE).request().bytes();
        bytes[Message.HEADER_BYTES] = 2; // moreToCome
        Message request = Message.readRequest(bytes);
        Exchange write = new Exchange(Command.of(request), request);
        exceedLeaderWait(write);

        assertThat(write.phase()).isEqualTo(Exchange.Phase.BROKEN);
    }

    @Test
    void lossWithinALargeReplyEndsTheConnection() {
        Exchange write = exchange(WRITE + NUMBERED);
        deliver(write);
        Message reply = write.command()
                .envelope()
                .reply(new BsonDocument("value", new BsonString("x".repeat(Link.SMALL_MESSAGE_BYTES))));
        stream().writeInbound(Unpooled.wrappedBuffer(reply.bytes(), 0, 100));
        forwarder.advance(write);
        loseConnection(write);

        assertThat(write.phase()).isEqualTo(Exchange.Phase.BROKEN);
    }

    @Test
    void formerLeaderTellsItsPeerThatNothingWasExecuted() {
        forwarder = forwarder(Origin.PEER);
        Exchange write = exchange(WRITE);
        forwarder.advance(write);

        assertThat(ReplyStatus.of(requireNonNull(write.reply()))).isEqualTo(ReplyStatus.NOT_DELIVERED);
        assertThat(streams).isEmpty();
    }

    @Test
    void writeThatWasNotCompletelySentIsRepeatedAndStaysUnexecuted() {
        Exchange earlier = exchange(WRITE);
        deliver(earlier);
        respond(earlier, earlier.command().envelope().reply(BsonDocument.parse("{ok: 1}")));
        stream().unsafe().outboundBuffer().setUserDefinedWritability(1, false);
        Exchange write = exchange(WRITE);
        forwarder.advance(write);
        assertThat(write.phase()).isEqualTo(Exchange.Phase.SENDING);

        loseConnection(write);
        deliver(write);
        respond(write, ProxyError.refusedForNow(write.command(), "the disk is full"));

        assertError(write, "the disk is full", "NoWritesPerformed");
    }

    private Forwarder forwarder(Origin origin) {
        Login login = new Login(new InetSocketAddress(InetAddress.getLoopbackAddress(), 1), user -> true);
        return new Forwarder(node, link, login, new Pump(client.eventLoop(), () -> {}), origin);
    }

    private static Exchange exchange(String fields) {
        Message request = Message.request(BsonDocument.parse("{" + fields + ", $db: 'shop'}"));
        return new Exchange(Command.of(request), request);
    }

    /** Accepts a new stream, on which the forwarder sends the request. */
    private void deliver(Exchange exchange) {
        forwarder.roleChanged();
        forwarder.advance(exchange);
        client.runPendingTasks();
        respond(exchange, exchange.command().envelope().reply(LoginReplay.completion("")));
        assertThat(exchange.phase()).isEqualTo(Exchange.Phase.EXECUTING);
    }

    private void deliverAndLose(Exchange exchange) {
        deliver(exchange);
        loseConnection(exchange);
    }

    private void loseConnection(Exchange exchange) {
        stream().close().syncUninterruptibly();
        forwarder.advance(exchange);
    }

    private void exceedLeaderWait(Exchange exchange) {
        Duration hour = Duration.ofHours(1);
        node.currentConfig()
                .set(node.config().toBuilder()
                        .timeouts(new ProxyConfig.Timeouts(hour, hour, hour, hour, hour, Duration.ZERO, hour))
                        .build());
        host.leader = Optional.empty();
        forwarder.advance(exchange);
    }

    private void respond(Exchange exchange, ProxyError error) {
        respond(exchange, error.replyTo(exchange.command().envelope()));
    }

    private void respond(Exchange exchange, Message reply) {
        stream().writeInbound(Unpooled.wrappedBuffer(reply.bytes()));
        client.runPendingTasks();
        forwarder.advance(exchange);
    }

    private EmbeddedChannel stream() {
        return streams.get(streams.size() - 1);
    }

    private static void assertError(Exchange exchange, String message, String... labels) {
        assertThat(exchange.phase()).isEqualTo(Exchange.Phase.DONE);
        BsonDocument reply = requireNonNull(exchange.reply()).body().decode();
        assertThat(reply.getString("errmsg").getValue()).contains(message);
        assertThat(reply.getArray("errorLabels").getValues())
                .map(label -> label.asString().getValue())
                .containsExactly(labels);
    }
}

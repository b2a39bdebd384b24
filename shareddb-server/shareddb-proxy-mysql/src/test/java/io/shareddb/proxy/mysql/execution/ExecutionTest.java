package io.shareddb.proxy.mysql.execution;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.shareddb.protocol.relay.ResponseStream;
import io.shareddb.protocol.wire.CommandCode;
import io.shareddb.proxy.mysql.command.ClientCommand;
import io.shareddb.proxy.mysql.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.junit.jupiter.api.Test;

class ExecutionTest {
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final ByteBuf packet = Unpooled.buffer();
    private final Execution execution = new Execution(
            new ClientCommand(
                    CommandCode.QUERY,
                    Statement.of(Statement.Kind.READ, Statement.Target.ANY),
                    ResponseStream.ResponseType.RESULTS,
                    packet),
            System::nanoTime);
    private final LongAdder waiting = new LongAdder();
    private final List<String> events = new ArrayList<>();

    private void startTimer(Duration limit) {
        execution.startTimer(channel.eventLoop(), limit, waiting, new Execution.Listener() {
            @Override
            public void poll() {
                events.add("poll");
            }

            @Override
            public void expired(Execution timedOut, Duration waited) {
                events.add("expired");
            }
        });
    }

    private void runTimers() {
        channel.advanceTimeBy(1, TimeUnit.SECONDS);
        channel.runPendingTasks();
    }

    @Test
    void pollsOnceBeforeTheDeadline() {
        startTimer(Duration.ofHours(1));
        startTimer(Duration.ofHours(1));
        assertThat(waiting.sum()).isOne();
        runTimers();
        assertThat(events).containsExactly("poll");
        assertThat(waiting.sum()).isZero();
    }

    @Test
    void expiresAtTheDeadline() {
        startTimer(Duration.ZERO);
        runTimers();
        assertThat(events).containsExactly("expired");
    }

    @Test
    void endCancelsTheTimerAndReleasesThePacket() {
        startTimer(Duration.ZERO);
        execution.end();
        execution.end();
        runTimers();
        assertThat(events).isEmpty();
        assertThat(waiting.sum()).isZero();
        assertThat(packet.refCnt()).isZero();
    }

    @Test
    void lateTimerDoesNotReviveAnEndedExecution() {
        execution.end();
        startTimer(Duration.ZERO);
        runTimers();
        assertThat(execution.isOpen()).isFalse();
        assertThat(events).isEmpty();
    }
}

package io.shareddb.log.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.log.AppendException;
import io.shareddb.log.AppendException.Reason;
import io.shareddb.log.LogState;
import io.shareddb.log.NodeId;
import io.shareddb.log.ReplicatedLog;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class LogAloneTest {
    private static final long LAST_NUMBER = 1_000_000;

    @TempDir
    Path directory;

    @Test
    @Timeout(60)
    void counterIsReplicatedToAllNodes() throws Exception {
        Map<NodeId, InetSocketAddress> addresses = new TreeMap<>();
        for (String id : List.of("n1", "n2", "n3")) {
            addresses.put(new NodeId(id), new InetSocketAddress(InetAddress.getLoopbackAddress(), freePort()));
        }
        List<LogAlone> nodes = new ArrayList<>();
        Map<LogAlone, ReplicatedLog> logs = new HashMap<>();
        try {
            for (NodeId id : addresses.keySet()) {
                LogAlone node = new LogAlone();
                nodes.add(node);
                logs.put(node, node.open(id, addresses, directory.resolve(id.value())));
            }
            append(logs.values(), 5);
            append(logs.values(), LAST_NUMBER);
            List<Long> first = awaitValues(nodes.get(0));
            assertThat(first).startsWith(5L).endsWith(5L * (first.size() - 1) + LAST_NUMBER);
            assertThat(awaitValues(nodes.get(1))).isEqualTo(first);
            assertThat(awaitValues(nodes.get(2))).isEqualTo(first);
        } finally {
            logs.values().forEach(ReplicatedLog::close);
        }
    }

    /** Returns the values of the counter, up to the first one that includes {@link #LAST_NUMBER}. */
    private static List<Long> awaitValues(LogAlone node) throws InterruptedException {
        List<Long> values = new ArrayList<>();
        do {
            values.add(node.values().take());
        } while (values.get(values.size() - 1) < LAST_NUMBER);
        return values;
    }

    /** Appends at least once, because a change of leader can leave the outcome of an attempt unknown. */
    private static void append(Collection<ReplicatedLog> logs, long number) throws Exception {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
        while (!tryAppend(logs, number)) { // An election is in progress.
            assertThat(System.nanoTime()).isLessThan(deadline);
            LockSupport.parkNanos(1_000_000);
        }
    }

    /** Appends on the leader. Returns false if there is no leader, or if it loses its leadership. */
    private static boolean tryAppend(Collection<ReplicatedLog> logs, long number) throws Exception {
        for (ReplicatedLog log : logs) {
            LogState state = log.state();
            if (state.ready()) {
                try {
                    log.append(state.term(), LogAlone.add(number))
                            .toCompletableFuture()
                            .get(20, TimeUnit.SECONDS);
                    return true;
                } catch (ExecutionException e) {
                    if (!(e.getCause() instanceof AppendException refused) || refused.reason() == Reason.CLOSED) {
                        throw e;
                    }
                }
            }
        }
        return false;
    }

    private static int freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }
}

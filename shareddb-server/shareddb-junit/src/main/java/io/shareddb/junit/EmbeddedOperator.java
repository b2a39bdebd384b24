package io.shareddb.junit;

import io.shareddb.node.config.internal.NodeConfig;
import io.shareddb.node.runtime.NodeRuntime;
import java.io.IOException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** An operator in this JVM. Thread-safe. */
final class EmbeddedOperator implements Operator {
    private @Nullable NodeRuntime node; // guarded by this

    @Override
    public synchronized void start(Map<String, String> environment) throws IOException {
        node = NodeRuntime.start(NodeConfig.read(environment, Map.of()), role -> {});
    }

    @Override
    public synchronized void stop() {
        if (node != null) {
            node.close();
            node = null;
        }
    }

    @Override
    public void kill() {
        throw new IllegalStateException(
                "cannot kill a node that runs in this JVM (expected: mode = NodeMode.PROCESS, or stop or killEngine)");
    }

    @Override
    public synchronized void requireNotFailed() {
        Throwable cause =
                node == null ? null : node.failure().toCompletableFuture().getNow(null);
        if (cause != null) {
            throw new AssertionError("a node has failed: " + cause.getMessage(), cause);
        }
    }
}

package io.shareddb.engine.postgresql.managed;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.StartValues;
import io.shareddb.engine.postgresql.settings.AdoptedSettings;
import io.shareddb.engine.postgresql.settings.ConfigurationFile;
import io.shareddb.engine.postgresql.settings.NodeConfiguration;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts a node's server with the cluster's values, or else with the last working ones. One start at a time. */
record ServerLauncher(NodeConfiguration configuration, StartValues startValues, AdoptedSettings adopted) {
    private static final Logger log = LoggerFactory.getLogger(ServerLauncher.class);
    private static final int MAX_LIMIT_CHANGES = 5;

    /** Starts a process without waiting for it. */
    @FunctionalInterface
    interface Spawn {
        RunningServer with(ConfigurationFile file) throws IOException;
    }

    /** Blocks until a server has recovered. A failure leaves no process behind. */
    RunningServer launch(Spawn spawn) throws IOException {
        try {
            return startValues.start(values -> {
                try {
                    return recover(spawn, values);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
        } catch (UncheckedIOException e) {
            throw new IOException(e.getMessage(), e);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while starting the engine");
        }
    }

    /** Starts again if the WAL raises a limit. Neither the values nor the data are at fault in that case. */
    private RunningServer recover(Spawn spawn, Map<String, String> values) throws IOException {
        Map<String, String> all = new HashMap<>(adopted.values());
        all.putAll(values);
        for (int changes = 0; ; changes++) {
            RunningServer server = spawn.with(configuration.prepareStart(all));
            try {
                server.awaitRecovery();
                return server;
            } catch (IOException | EngineException e) {
                server.kill();
                if (e instanceof IOException || changes == MAX_LIMIT_CHANGES || !server.hasNewLimits()) {
                    throw e;
                }
                log.info(RunningServer.HIGHER_LIMITS);
            }
        }
    }
}

package io.shareddb.launcher;

import io.shareddb.node.layout.NodeLayout;
import io.shareddb.node.layout.PidFile;
import java.util.Arrays;
import java.util.OptionalLong;

/** Kills an engine whose operator died without stopping it. Stateless. */
final class OrphanedEngine {
    private OrphanedEngine() {}

    /**
     * Kills the process named in {@code engine.pid}, provided that it is this node's engine and not another process
     * that reuses the pid.
     */
    static void kill(NodeLayout layout) {
        OptionalLong pid = PidFile.read(layout.enginePid());
        if (pid.isEmpty()) {
            return;
        }
        ProcessHandle.of(pid.getAsLong())
                .filter(process -> isEngineOf(layout, process))
                .ifPresent(process -> {
                    process.destroyForcibly();
                    process.onExit().join();
                });
    }

    private static boolean isEngineOf(NodeLayout layout, ProcessHandle process) {
        String directory = layout.directory().toString();
        return process.info()
                .arguments()
                .map(arguments -> Arrays.stream(arguments).anyMatch(argument -> argument.contains(directory)))
                .orElse(false);
    }
}

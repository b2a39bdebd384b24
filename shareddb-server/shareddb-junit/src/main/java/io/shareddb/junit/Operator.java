package io.shareddb.junit;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.OptionalInt;

/** Runs the operator of one {@link TestNode}. */
interface Operator {
    /** Starts the operator with the given environment variables, and returns before it is ready. */
    void start(Map<String, String> environment) throws IOException;

    /** Stops the operator and its engine gracefully, and returns when both have exited. Idempotent. */
    void stop();

    /** Sends SIGKILL to the operator and its engine, and returns when both have exited. */
    void kill();

    /** Selects the {@code shareddb-server.jar} of the next {@link #start}. */
    default void useLauncher(Path jar) {
        throw new IllegalStateException("only a node in NodeMode.PROCESS can run another launcher");
    }

    /** Returns the exit code of the last process that exited without a call to {@link #stop} or {@link #kill}. */
    default OptionalInt lastExitCode() {
        return OptionalInt.empty();
    }

    /** Throws if the operator has failed permanently, so that waiting for it is pointless. */
    default void requireNotFailed() {}
}

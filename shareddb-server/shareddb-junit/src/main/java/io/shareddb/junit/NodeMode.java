package io.shareddb.junit;

/** Selects where the operators of a test cluster run. Engines are always child processes. */
public enum NodeMode {
    /** Runs the operators in the JVM of the tests. Nodes start quickly, but {@link TestNode#kill} is not available. */
    EMBEDDED,

    /**
     * Runs each operator in its own JVM. An operator that exits or is killed by a signal is restarted, as an init
     * system would do. The system property {@code shareddb.launcher} must name {@code shareddb-server.jar} in a
     * distribution of Shared DB.
     */
    PROCESS
}

package io.shareddb.junit;

/** The place where the operators of a test cluster run. Engines are always child processes. */
public enum NodeMode {
    /** In the JVM of the tests. Nodes start quickly, but {@link TestNode#kill} is not available. */
    EMBEDDED,

    /**
     * In a JVM each. An operator that ends by itself or by a signal is restarted, as under an init system. The system
     * property {@code shareddb.launcher} must name {@code shareddb-server.jar} in a distribution of Shared DB.
     */
    PROCESS
}

package io.shareddb.engine;

/**
 * The identity of a running engine.
 *
 * @param product the display name, for example {@code MariaDB}
 * @param version the version in a form that {@link EngineVersion#parse} accepts, such as {@code 11.4.5-MariaDB-log}
 * @param port the TCP port
 */
public record EngineInfo(String product, String version, int port) {}

package io.shareddb.engine;

import org.jspecify.annotations.Nullable;

/**
 * The identity of a running engine.
 *
 * @param product the display name, for example {@code MariaDB}
 * @param version the version in a form that {@link EngineVersion#parse} accepts, such as {@code 11.4.5-MariaDB-log}
 * @param port the TCP port
 * @param variant the {@linkplain EngineKind#variant variant}, or null if the family has none
 */
public record EngineInfo(
        String product, String version, int port, @Nullable String variant) {
    public EngineInfo(String product, String version, int port) {
        this(product, version, port, null);
    }
}

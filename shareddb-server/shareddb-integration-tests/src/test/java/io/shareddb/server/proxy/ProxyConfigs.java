package io.shareddb.server.proxy;

import io.shareddb.proxy.config.ProxyConfig;
import io.shareddb.proxy.config.ProxyConfig.Limits;
import io.shareddb.proxy.config.ProxyConfig.Timeouts;
import java.time.Duration;

/** Copies a {@link ProxyConfig} with other limits or timeouts. */
final class ProxyConfigs {
    private ProxyConfigs() {}

    static ProxyConfig withMaxConnections(ProxyConfig config, int maxConnections) {
        Limits limits = config.limits();
        return config.toBuilder()
                .limits(new Limits(
                        maxConnections, limits.maxPerAddress(), limits.maxUnauthenticated(), limits.maxPayloadBytes()))
                .build();
    }

    static ProxyConfig withMaxPayloadBytes(ProxyConfig config, long maxPayloadBytes) {
        Limits limits = config.limits();
        return config.toBuilder()
                .limits(new Limits(
                        limits.maxConnections(), limits.maxPerAddress(), limits.maxUnauthenticated(), maxPayloadBytes))
                .build();
    }

    static ProxyConfig withTimeouts(ProxyConfig config, Duration handshake, Duration idle) {
        Timeouts timeouts = config.timeouts();
        return config.toBuilder()
                .timeouts(new Timeouts(
                        handshake,
                        idle,
                        idle,
                        timeouts.slowReader(),
                        timeouts.engineIdle(),
                        timeouts.leaderWait(),
                        timeouts.ownWriteWait()))
                .build();
    }

    static ProxyConfig withMaxPerAddress(ProxyConfig config, int maxPerAddress) {
        Limits limits = config.limits();
        return config.toBuilder()
                .limits(new Limits(
                        limits.maxConnections(), maxPerAddress, limits.maxUnauthenticated(), limits.maxPayloadBytes()))
                .build();
    }

    static ProxyConfig withMaxUnauthenticated(ProxyConfig config, int maxUnauthenticated) {
        Limits limits = config.limits();
        return config.toBuilder()
                .limits(new Limits(
                        limits.maxConnections(), limits.maxPerAddress(), maxUnauthenticated, limits.maxPayloadBytes()))
                .build();
    }

    /** Returns a copy with new timeouts for clients that do not read and for unused backend connections. */
    static ProxyConfig withInactivityTimeouts(ProxyConfig config, Duration slowReader, Duration engineIdle) {
        Timeouts timeouts = config.timeouts();
        return config.toBuilder()
                .timeouts(new Timeouts(
                        timeouts.handshake(),
                        timeouts.idle(),
                        timeouts.interactiveIdle(),
                        slowReader,
                        engineIdle,
                        timeouts.leaderWait(),
                        timeouts.ownWriteWait()))
                .build();
    }

    static ProxyConfig withWaits(ProxyConfig config, Duration leaderWait, Duration ownWriteWait) {
        Timeouts timeouts = config.timeouts();
        return config.toBuilder()
                .timeouts(new Timeouts(
                        timeouts.handshake(),
                        timeouts.idle(),
                        timeouts.interactiveIdle(),
                        timeouts.slowReader(),
                        timeouts.engineIdle(),
                        leaderWait,
                        ownWriteWait))
                .build();
    }
}

package io.shareddb.proxy.endpoint;

import io.shareddb.log.tls.RefusalLog;
import io.shareddb.proxy.config.ProxyConfig;
import io.shareddb.proxy.stats.ProxyCounter;
import io.shareddb.proxy.stats.ProxyMetrics;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.LoggerFactory;

/**
 * Applies a node's rules for addresses, TLS and connection limits, whatever the protocol is. Each connection holds one
 * slot from {@link #open} until it leaves the {@link SessionTable}. The management API has a reserve of its own slots,
 * so clients cannot lock it out. Thread-safe: one lock covers the check of a limit and the count.
 */
public final class Admission {
    /** The maximum number of connections of the management API, including those that have not logged in. */
    static final int API_RESERVE = 200;

    static final RefusalLog REFUSALS = new RefusalLog(LoggerFactory.getLogger(Admission.class), System::nanoTime);

    /** The reason why a client may not log in. Each protocol has its own error for it. */
    public enum Refusal {
        ADDRESS_NOT_ALLOWED,
        TLS_REQUIRED,
        TOO_MANY_CONNECTIONS,
        TOO_MANY_FROM_ADDRESS
    }

    private enum Pool {
        /** The connection has not logged in, and its address belongs to no allowed client. */
        UNKNOWN,
        /** The connection has not logged in, and its address is known. */
        UNAUTHENTICATED,
        CLIENT,
        PEER,
        API
    }

    private record Slot(Pool pool, InetAddress address) {}

    private final Supplier<ProxyConfig> config;
    private final ProxyMetrics metrics;
    private final Map<Long, Slot> slots = new HashMap<>(); // guarded by this
    private final Map<Pool, Integer> perPool = new HashMap<>(); // guarded by this
    private final Map<Slot, Integer> perAddress = new HashMap<>(); // guarded by this

    public Admission(Supplier<ProxyConfig> config, ProxyMetrics metrics) {
        this.config = config;
        this.metrics = metrics;
    }

    ProxyConfig config() {
        return config.get();
    }

    /** Returns whether {@code address} belongs to this machine or to an allowed client. */
    public boolean isKnown(InetAddress address) {
        return address.isLoopbackAddress() || config.get().clients().allows(address);
    }

    /**
     * Gives a new connection a slot. Returns false if the connection must be refused.
     *
     * @param port the port or stream on which the connection has arrived
     */
    public boolean open(long id, Origin port, InetAddress address) {
        Pool pool = poolOf(port);
        if (port == Origin.CLIENT) {
            metrics.increment(ProxyCounter.CONNECTIONS);
            pool = isKnown(address) ? Pool.UNAUTHENTICATED : Pool.UNKNOWN;
        }
        return acquire(id, new Slot(pool, address)).isEmpty();
    }

    /** Checks the address and the encryption of a client before its password is verified. */
    public Optional<Refusal> checkClient(InetAddress address, boolean encrypted) {
        if (!config.get().clients().allows(address)) {
            String host = address.getHostAddress();
            REFUSALS.warn("this node", host, "the client at " + host, "its address is not in ALLOWED_CLIENTS");
            return refuse(Refusal.ADDRESS_NOT_ALLOWED);
        }
        return config.get().tls().required() && !encrypted ? refuse(Refusal.TLS_REQUIRED) : Optional.empty();
    }

    /**
     * Counts a connection whose credentials have been verified, unless it exceeds a limit or has already closed.
     * Idempotent.
     *
     * @param origin the origin that the login has proved, whatever the port is
     */
    public synchronized Optional<Refusal> logIn(long id, Origin origin) {
        Slot held = slots.get(id);
        if (held == null) {
            return Optional.of(Refusal.TOO_MANY_CONNECTIONS);
        }
        Pool pool = poolOf(origin);
        return held.pool() == pool ? Optional.empty() : acquire(id, new Slot(pool, held.address()));
    }

    private static Pool poolOf(Origin origin) {
        return switch (origin) {
            case CLIENT -> Pool.CLIENT;
            case API -> Pool.API;
            case PEER -> Pool.PEER;
        };
    }

    private synchronized Optional<Refusal> acquire(long id, Slot slot) {
        ProxyConfig.Limits limits = config.get().limits();
        int fromAddress = perAddress.getOrDefault(slot, 0);
        boolean hasRoom = switch (slot.pool()) {
            // Unknown addresses share half of the slots for logins, and each address may use a tenth of them.
            case UNKNOWN ->
                hasRoomForLogin(limits)
                        && count(Pool.UNKNOWN) <= limits.maxUnauthenticated() / 2
                        && fromAddress <= limits.maxUnauthenticated() / 10;
            // A tenth more is reserved for addresses with few slots, so one address cannot lock out another.
            case UNAUTHENTICATED ->
                hasRoomForLogin(limits)
                        || (10 * fromAddress < unauthenticatedCount()
                                && 10L * unauthenticatedCount() < 11L * limits.maxUnauthenticated());
            case CLIENT -> count(Pool.CLIENT) < limits.maxConnections();
            case PEER -> true;
            case API -> count(Pool.API) < API_RESERVE;
        };
        if (!hasRoom) {
            return refuse(Refusal.TOO_MANY_CONNECTIONS);
        }
        if (slot.pool() == Pool.CLIENT && limits.maxPerAddress() > 0 && fromAddress >= limits.maxPerAddress()) {
            return refuse(Refusal.TOO_MANY_FROM_ADDRESS);
        }
        release(id);
        slots.put(id, slot);
        perPool.merge(slot.pool(), 1, Integer::sum);
        perAddress.merge(slot, 1, Integer::sum);
        return Optional.empty();
    }

    private boolean hasRoomForLogin(ProxyConfig.Limits limits) {
        // The surplus lets a full node still answer a login, and relay a request to cancel a statement.
        return count(Pool.CLIENT) + unauthenticatedCount() < 2L * limits.maxConnections()
                && unauthenticatedCount() < limits.maxUnauthenticated();
    }

    private Optional<Refusal> refuse(Refusal reason) {
        metrics.increment(ProxyCounter.REFUSED_CONNECTIONS);
        return Optional.of(reason);
    }

    /** Releases the slot of a connection. Idempotent. */
    synchronized void release(long id) {
        Slot slot = slots.remove(id);
        if (slot != null) {
            perPool.merge(slot.pool(), -1, Integer::sum);
            perAddress.computeIfPresent(slot, (key, count) -> count == 1 ? null : count - 1);
        }
    }

    /** Returns the number of connections to the client port that have not logged in. */
    public synchronized int unauthenticatedCount() {
        return count(Pool.UNKNOWN) + count(Pool.UNAUTHENTICATED);
    }

    /** Returns the number of logged-in clients, excluding peers and the management API. */
    synchronized int clientCount() {
        return count(Pool.CLIENT);
    }

    private int count(Pool pool) {
        return perPool.getOrDefault(pool, 0);
    }
}

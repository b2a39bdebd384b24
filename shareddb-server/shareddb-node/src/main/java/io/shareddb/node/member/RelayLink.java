package io.shareddb.node.member;

import io.netty.channel.EventLoopGroup;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.RelayAddress;
import io.shareddb.engine.mysql.flavor.EngineAccess;
import io.shareddb.engine.mysql.flavor.MySqlProcess;
import io.shareddb.engine.mysql.relay.AppliedWait;
import io.shareddb.engine.mysql.relay.BinlogServer;
import io.shareddb.engine.mysql.relay.RelayConfig;
import io.shareddb.engine.mysql.relay.RelayGate;
import io.shareddb.log.archive.TransactionArchive;
import io.shareddb.log.position.EnginePosition;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Runs this node's binlog server on an address that the engine can reach. Thread-safe.
 *
 * <p>The server listens on loopback for a local engine, and otherwise on the source address of packets to the engine.
 * If that address changes because the engine has moved, the server binds to the new one.
 */
final class RelayLink implements AppliedWait, AutoCloseable {
    private static final String LOOPBACK = "127.0.0.1";
    private static final String ANY = "0.0.0.0";

    private final MySqlProcess engine;
    private final Optional<String> configured;
    private final TransactionArchive archive;
    private final EventLoopGroup loops;
    private final RelayGate gate = new RelayGate(System::nanoTime);
    private @Nullable BinlogServer relay; // guarded by this
    private String bound = ""; // guarded by this

    /**
     * Creates a link that does not listen yet.
     *
     * @param configured the address to advertise to the engine instead of the detected one
     */
    RelayLink(MySqlProcess engine, Optional<String> configured, TransactionArchive archive, EventLoopGroup loops) {
        this.engine = engine;
        this.configured = configured;
        this.archive = archive;
        this.loops = loops;
    }

    /**
     * Starts the relay if necessary and returns the address to which the engine connects. The engine must be running.
     * May block on a DNS lookup.
     */
    synchronized RelayAddress address() {
        try {
            String own = engine.managed() ? LOOPBACK : towards(engine.access());
            String told = engine.managed() ? own : configured.orElse(own);
            String bind = told.equals(own) || isOurs(told) ? told : ANY;
            BinlogServer current = relay;
            if (current == null || !bind.equals(bound)) {
                close();
                current = new BinlogServer(
                        RelayConfig.onLoopback().withHost(bind),
                        engine.family(),
                        archive,
                        this,
                        loops,
                        new SecureRandom());
                relay = current;
                bound = bind;
            }
            RelayAddress listening = current.address();
            return new RelayAddress(told, listening.port(), listening.account());
        } catch (IOException e) {
            throw new EngineException("cannot listen for the engine: " + e.getMessage(), e);
        }
    }

    RelayGate gate() {
        return gate;
    }

    @Override
    public boolean admits(long seq, Duration timeout) throws InterruptedException {
        return gate.await(seq, timeout);
    }

    @Override
    public boolean await(EnginePosition position, Duration timeout) {
        return engine.administer().awaitApplied(position, timeout);
    }

    @Override
    public long prepareForDefinition(long known) {
        engine.beforeDefinition();
        return engine.administer().prepareForDefinition(known);
    }

    @Override
    public boolean hasUnsyncedDefinitions() {
        return engine.hasUnsyncedDefinitions();
    }

    @Override
    public void definitionsApplied() {
        engine.syncDefinitions();
    }

    /** Returns the source address of packets to the engine, without sending any. */
    private static String towards(EngineAccess access) throws IOException {
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.connect(new InetSocketAddress(InetAddress.getByName(access.host()), access.port()));
            return socket.getLocalAddress().getHostAddress();
        }
    }

    private static boolean isOurs(String host) throws IOException {
        return NetworkInterface.getByInetAddress(InetAddress.getByName(host)) != null;
    }

    @Override
    public synchronized void close() {
        BinlogServer current = relay;
        relay = null;
        if (current != null) {
            current.close();
        }
    }
}

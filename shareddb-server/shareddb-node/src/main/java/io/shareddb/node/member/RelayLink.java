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
 * The binlog server of this node, where its engine can reach it: on loopback for an engine on loopback, else on the
 * address from which packets to the engine come. That may change when the engine moves, and then the relay does too.
 * Thread-safe.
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

    /** @param configured the address that the engine is told, if it is not the one that is found out */
    RelayLink(MySqlProcess engine, Optional<String> configured, TransactionArchive archive, EventLoopGroup loops) {
        this.engine = engine;
        this.configured = configured;
        this.archive = archive;
        this.loops = loops;
    }

    /** Where the engine finds the relay, which listens from now on; the engine runs. May block to look up a name. */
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

    /** The address that packets to the engine have as their source; none is sent. */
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

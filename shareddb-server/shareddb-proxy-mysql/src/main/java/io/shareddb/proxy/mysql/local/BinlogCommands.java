package io.shareddb.proxy.mysql.local;

import io.netty.buffer.ByteBuf;
import io.shareddb.engine.mysql.relay.ReaderDump;
import io.shareddb.engine.mysql.relay.ReaderRequest;
import io.shareddb.log.history.LogHistory;
import io.shareddb.protocol.command.ComRegisterReplica;
import io.shareddb.protocol.command.Command;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.protocol.packet.OkPacket;
import io.shareddb.protocol.packet.TextRow;
import io.shareddb.protocol.relay.ProtocolErrors;
import io.shareddb.protocol.wire.MalformedPacketException;
import io.shareddb.protocol.wire.Packets;
import io.shareddb.proxy.mysql.auth.Accounts;
import io.shareddb.proxy.mysql.client.BinlogReaders;
import io.shareddb.proxy.mysql.client.Session;
import io.shareddb.proxy.mysql.cluster.ClusterAccess;
import io.shareddb.proxy.mysql.cluster.LocalEngine;
import io.shareddb.proxy.mysql.sql.BinlogStatement.Variable;
import io.shareddb.proxy.mysql.state.BinlogSettings;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves the commands of replicas and other binlog readers from this node's log. Event loop only. */
@SuppressWarnings("FutureReturnValueIgnored") // A failure to close the channel is harmless.
public final class BinlogCommands {
    private static final Logger log = LoggerFactory.getLogger(BinlogCommands.class);
    private static final String BINLOG_PRIVILEGE = "REPLICATION SLAVE";
    private static final String ACCOUNTS_PRIVILEGE = "SUPER";
    private static final int CHECK_INTERVAL_SECONDS = 2;

    /**
     * The number of consecutive privilege checks that may fail before a reader is disconnected. The engine may be
     * restarting.
     */
    private static final int MAX_FAILED_CHECKS = 30;

    private static final ErrPacket DENIED = new ErrPacket(
            1227, "42000", "Access denied; you need the " + BINLOG_PRIVILEGE + " privilege for this operation");
    private static final ErrPacket UNAVAILABLE = new ErrPacket(
            1290, "HY000", "this node has no running engine or no leader; read the binlog from another node");
    private static final ErrPacket TOO_MANY_READERS = new ErrPacket(
            1040, "08004", "Too many connections: this node has " + BinlogReaders.MAX_READERS + " binlog readers");

    private final Session session;
    private final Accounts accounts;
    private final Predicate<Runnable> startReader;
    private final ClusterAccess cluster;
    private final Runnable beginDump;

    /**
     * Creates the handler for one session.
     *
     * @param startReader starts a dump like {@link BinlogReaders#start}
     * @param beginDump resets the session and hands its channel over to the dump
     */
    public BinlogCommands(Session session, Accounts accounts, Predicate<Runnable> startReader, Runnable beginDump) {
        this.beginDump = beginDump;
        this.session = session;
        this.accounts = accounts;
        this.startReader = startReader;
        this.cluster = session.clusterAccess();
    }

    /** Executes a dump command or {@code COM_REGISTER_SLAVE}. This method takes ownership of {@code packet}. */
    public void execute(ByteBuf packet) {
        Command command;
        try {
            command = Command.read(
                    packet.skipBytes(Packets.HEADER_BYTES), session.capabilities(), StandardCharsets.UTF_8);
        } catch (MalformedPacketException | IllegalArgumentException e) {
            session.client().reply(ProtocolErrors.malformed("replication command"));
            return;
        } finally {
            packet.release();
        }
        long accountsSeq = cluster.accountsSeq();
        withPrivileges(granted -> {
            if (granted.isEmpty()) {
                session.client().reply(UNAVAILABLE);
            } else if (!granted.get().contains(BINLOG_PRIVILEGE)) {
                session.client().reply(DENIED);
            } else if (command instanceof ComRegisterReplica replica) {
                String address =
                        session.login().orElseThrow().principal().address().getHostAddress();
                session.replica(TextRow.of(
                        Long.toString(replica.serverId()),
                        replica.host().isEmpty() ? address : replica.host(),
                        Integer.toString(replica.port()),
                        session.state().binlog().values().getOrDefault(Variable.UUID, "")));
                session.client().reply(OkPacket.of(session.state().lastStatus()));
            } else {
                dump(command, granted.get().contains(ACCOUNTS_PRIVILEGE), accountsSeq);
            }
        });
    }

    private void dump(Command command, boolean includeAccounts, long checkedSeq) {
        BinlogSettings settings = session.state().binlog();
        Optional<String> unsupported = settings.unsupportedReason();
        Optional<LogHistory> history = cluster.topology().transactions();
        Optional<LocalEngine> engine = session.engine().lastKnown();
        if (unsupported.isPresent()) {
            session.client().reply(new ErrPacket(1236, "HY000", unsupported.get()));
            return;
        }
        if (history.isEmpty()
                || engine.isEmpty()
                || cluster.topology().readRefusalDuration().isPresent()) {
            session.client().reply(UNAVAILABLE);
            return;
        }
        ReaderRequest request = settings.toRequest(command);
        ReaderDump dump = new ReaderDump(
                history.get(), engine.get().flavor().relay(), session.channel(), request, includeAccounts);
        if (!startReader.test(dump)) {
            session.client().reply(TOO_MANY_READERS);
            return;
        }
        log.info(
                "session {} is reading the binlog: account={} client={} serverId={}",
                session.id(),
                session.account().map(Accounts.Account::user).orElse(""),
                session.clientAddress(),
                request.serverId());
        beginDump.run();
        scheduleCheck(
                includeAccounts ? Set.of(BINLOG_PRIVILEGE, ACCOUNTS_PRIVILEGE) : Set.of(BINLOG_PRIVILEGE),
                checkedSeq,
                0);
    }

    /**
     * Periodically checks the reader. Disconnects it if it has lost its privileges, or if this node is cut off and
     * would never send it more events.
     *
     * @param checkedSeq the last account change before the last successful check; a later change may be a revocation
     */
    private void scheduleCheck(Set<String> required, long checkedSeq, int failedChecks) {
        Runnable check = () -> {
            long seq = cluster.accountsSeq();
            withPrivileges(granted -> {
                boolean allowed = granted.map(privileges -> privileges.containsAll(required))
                        .orElse(seq == checkedSeq && failedChecks < MAX_FAILED_CHECKS);
                if (allowed && cluster.topology().readRefusalDuration().isEmpty()) {
                    scheduleCheck(required, seq, granted.isPresent() ? 0 : failedChecks + 1);
                } else {
                    session.channel().close();
                }
            });
        };
        session.channel().eventLoop().schedule(check, CHECK_INTERVAL_SECONDS, TimeUnit.SECONDS);
    }

    /**
     * Passes the account's privileges to {@code action}, or an empty value if they cannot be read. The action is not
     * called if the session has closed.
     */
    private void withPrivileges(Consumer<Optional<Set<String>>> action) {
        accounts.privileges(session.account().orElseThrow())
                .whenCompleteAsync(
                        (granted, failure) -> {
                            if (!session.isClosed()) {
                                action.accept(Optional.ofNullable(granted));
                            }
                        },
                        session.channel().eventLoop());
    }
}

package io.shareddb.proxy.mysql.simulation;

import io.netty.channel.EventLoop;
import io.shareddb.engine.mysql.catalog.TableSources;
import io.shareddb.log.io.SocketConnector;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.proxy.mysql.backend.BackendConnector;
import io.shareddb.proxy.mysql.simulation.SimulatedLog.Row;
import io.shareddb.proxy.mysql.simulation.SimulatedLog.Transaction;
import io.shareddb.proxy.mysql.simulation.SimulatedSocket.Connection;
import java.net.ConnectException;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A MariaDB with the {@link Contents} of the transactions that it has applied. Unless it
 * {@linkplain #commitLate commits late}, it answers a commit before the log has it, as a real engine does once its own
 * wait has ended. Other sessions see the rows only after the node has applied them from the log.
 */
final class ScriptedEngine implements BackendConnector.Dialer {
    static final String VERSION = "11.4.5-MariaDB-log";

    private final Scheduler scheduler;
    private final SimulatedLog log;
    private final String node;
    private final int serverId;
    private final Scheduler.Lane capture;
    private final List<EngineSession> sessions = new ArrayList<>();
    private final List<Transaction> applied = new ArrayList<>();
    private final List<String> executed = new ArrayList<>();
    private final Map<String, ErrPacket> failures = new HashMap<>();
    private final Map<String, String> globals = new HashMap<>();
    private boolean commitsLate;
    private @Nullable String blockedPrefix;
    private @Nullable ErrPacket loginError;
    private boolean listening = true;
    private long reign;
    private long commits;

    ScriptedEngine(Scheduler scheduler, SimulatedLog log, String node, int serverId) {
        this.scheduler = scheduler;
        this.log = log;
        this.node = node;
        this.serverId = serverId;
        this.capture = scheduler.newLane(node + ".capture");
    }

    // The controls of a test.

    /** Returns the lane on which this engine's commits reach the log. */
    Scheduler.Lane capture() {
        return capture;
    }

    /** Makes each further commit wait for the node's applier lane, so that a follower can show it first. */
    void commitLate() {
        commitsLate = true;
    }

    void setGlobal(String variable, String value) {
        globals.put(variable, value);
    }

    /** Makes the statements that start with {@code prefix} run until {@link #unblock} or a {@code KILL}. */
    void block(String prefix) {
        blockedPrefix = prefix;
    }

    void unblock() {
        blockedPrefix = null;
    }

    /** Makes the next statement that starts with {@code prefix} fail. */
    void failNext(String prefix, ErrPacket error) {
        failures.put(prefix, error);
    }

    /** Makes all further logins fail, or succeed again if {@code error} is null. */
    void refuseLogins(@Nullable ErrPacket error) {
        loginError = error;
    }

    /** Loses all connections, and refuses new ones until {@link #start}. */
    void crash() {
        listening = false;
        connections().forEach(Connection::cut);
    }

    void start() {
        listening = true;
    }

    /** Returns the statements that have run and start with {@code prefix}. */
    List<String> executed(String prefix) {
        return executed.stream().filter(sql -> sql.startsWith(prefix)).toList();
    }

    List<Connection> connections() {
        return sessions.stream()
                .map(EngineSession::connection)
                .filter(Connection::isOpen)
                .toList();
    }

    // The calls of the node.

    @Override
    public void dial(EventLoop loop, SocketAddress address, SocketConnector.Listener listener) {
        loop.execute(() -> {
            if (listening) {
                accept(address, listener);
            } else {
                listener.onConnectFailed(new ConnectException("Connection refused"));
            }
        });
    }

    private void accept(SocketAddress address, SocketConnector.Listener listener) {
        int id = sessions.size() + 1;
        Connection connection = Connection.open(scheduler, node, node + ".engine" + id, address);
        sessions.add(new EngineSession(scheduler, this, connection, id, reign));
        listener.onConnected(connection.client());
    }

    /** Accepts writes for {@code newReign}, or for none if it is 0. Kills the writers of an earlier one. */
    void changeReign(long newReign) {
        reign = newReign;
        sessions.stream()
                .filter(session -> !session.isReadOnly() && session.reign() != 0 && session.reign() != newReign)
                .map(EngineSession::connection)
                .filter(Connection::isOpen)
                .forEach(Connection::cut);
    }

    void apply(Transaction transaction) {
        applied.add(transaction);
        sessions.forEach(EngineSession::onApplied);
    }

    int appliedSeq() {
        return applied.size();
    }

    boolean commitsLate() {
        return commitsLate;
    }

    /** Lists the tables and the view, as the catalog does. */
    void readSources(TableSources.Visitor visitor) {
        List.of("t", "u", "w").forEach(name -> visitor.onTable(name, true));
        visitor.onView("w", "select `v` from `shop`.`" + contents().sourceOf("w") + "`");
    }

    // The calls of the sessions.

    Optional<String> global(String variable) {
        return Optional.ofNullable(globals.get(variable));
    }

    /** Returns the sessions that are open, except for {@code self}. */
    Stream<EngineSession> otherSessions(EngineSession self) {
        return sessions.stream()
                .filter(session ->
                        session != self && session.connection().server().isOpen());
    }

    Optional<ErrPacket> loginError() {
        return Optional.ofNullable(loginError);
    }

    boolean isBlocked(String sql) {
        return blockedPrefix != null && sql.startsWith(blockedPrefix);
    }

    /** Records that {@code sql} runs, and returns the error that the test has chosen for it. */
    Optional<ErrPacket> onExecuting(String sql) {
        executed.add(sql);
        return failures.keySet().stream().filter(sql::startsWith).findAny().map(failures::remove);
    }

    Optional<EngineSession> session(long id) {
        return sessions.stream()
                .filter(session ->
                        session.id() == id && session.connection().server().isOpen())
                .findAny();
    }

    boolean hasApplied(String gtid) {
        return applied.stream().anyMatch(transaction -> transaction.gtid().equals(gtid));
    }

    Contents contents() {
        return new Contents(List.copyOf(applied));
    }

    /** A leader executes DDL before it logs it, so no follower knows of a database earlier. */
    boolean hasDatabase(String name) {
        return (reign == log.epoch().reign() ? new Contents(log.transactions()) : contents()).hasDatabase(name);
    }

    /** Commits the rows, and returns the GTID. The log gets the transaction later, or never. */
    String commit(List<Row> rows, String statement, String savepoint) {
        String gtid = "0-" + serverId + "-" + ++commits;
        Transaction transaction = new Transaction(gtid, List.copyOf(rows), statement, savepoint);
        long commitReign = reign;
        capture.post("propose " + transaction.values(), () -> log.propose(transaction, commitReign));
        capture.post("commit " + transaction.values(), () -> log.offer(transaction, commitReign));
        return gtid;
    }
}

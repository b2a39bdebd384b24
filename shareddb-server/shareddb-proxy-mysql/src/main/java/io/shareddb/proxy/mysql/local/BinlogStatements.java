package io.shareddb.proxy.mysql.local;

import static io.shareddb.protocol.packet.ColumnDefinition.number;
import static io.shareddb.protocol.packet.ColumnDefinition.text;

import io.shareddb.engine.mysql.relay.BinlogFile;
import io.shareddb.engine.mysql.relay.EventListing;
import io.shareddb.log.history.CommitPoint;
import io.shareddb.log.history.LogHistory;
import io.shareddb.protocol.packet.ColumnDefinition;
import io.shareddb.protocol.packet.SqlException;
import io.shareddb.protocol.packet.TextResult;
import io.shareddb.protocol.packet.TextRow;
import io.shareddb.proxy.mysql.auth.Accounts;
import io.shareddb.proxy.mysql.client.BinlogReaders;
import io.shareddb.proxy.mysql.client.OneShotQueries;
import io.shareddb.proxy.mysql.client.Session;
import io.shareddb.proxy.mysql.client.SessionHandle;
import io.shareddb.proxy.mysql.client.SessionRegistry;
import io.shareddb.proxy.mysql.sql.BinlogStatement;
import io.shareddb.proxy.mysql.sql.BinlogStatement.Query;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * Answers status queries about the binlog. The results describe the binlog that readers receive from the Raft log, not
 * the engine's own. Event loop only.
 */
public final class BinlogStatements {
    private static final Set<String> MONITOR_PRIVILEGES = Set.of("REPLICATION CLIENT", "BINLOG MONITOR", "SUPER");
    private static final String START_POSITION = String.valueOf(BinlogFile.START_POSITION);

    private final Session session;
    private final Accounts accounts;
    private final BinlogReaders binlogReaders;
    private final SessionRegistry sessions;
    private final OneShotQueries queries;

    public BinlogStatements(
            Session session,
            Accounts accounts,
            BinlogReaders binlogReaders,
            SessionRegistry sessions,
            OneShotQueries queries) {
        this.sessions = sessions;
        this.queries = queries;
        this.session = session;
        this.accounts = accounts;
        this.binlogReaders = binlogReaders;
    }

    /**
     * Executes {@code statement}. Completes on the event loop with the reply, or empty if an engine must execute the
     * statement.
     */
    public CompletionStage<Optional<Reply>> execute(BinlogStatement statement) {
        if (statement instanceof BinlogStatement.Settings settings) {
            session.state().binlog(session.state().binlog().with(settings));
        }
        Optional<LogHistory> history = session.cluster().transactions();
        if (!(statement instanceof Query query) || history.isEmpty() || !isAnsweredLocally(query)) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        return accounts.privileges(session.account().orElseThrow())
                .thenApplyAsync(
                        granted -> Collections.disjoint(granted, MONITOR_PRIVILEGES)
                                        && !(query == Query.REPLICA_STATUS && granted.contains("SLAVE MONITOR"))
                                ? Optional.<TextResult>empty()
                                : Optional.of(buildResult(query, history.get())),
                        binlogReaders.lookups())
                .exceptionally(failure -> Optional.empty())
                .thenApplyAsync(
                        result -> result.map(Reply.Result::new),
                        session.channel().eventLoop());
    }

    /** Returns whether this node, as the leader, lists the replicas and the events. */
    public boolean answersListings() {
        return session.cluster().transactions().isPresent() && isAnsweredLocally(Query.FILES);
    }

    /** Lists the external replicas of all nodes. The caller must check the privilege. Completes on the event loop. */
    public CompletionStage<Reply> replicas(BinlogStatement.Replicas statement, String sourceId) {
        int count = isMySql() ? 5 : 4;
        List<ColumnDefinition> columns = statement.sql().endsWith("HOSTS")
                ? List.of(number("Server_id"), text("Host"), number("Port"), number("Master_id"), text("Slave_UUID"))
                : List.of(number("Server_Id"), text("Host"), number("Port"), number("Source_Id"), text("Replica_UUID"));
        var others = queries.broadcast(session, "SHOW SHAREDDB READERS", OneShotQueries.PEER_TIMEOUT);
        return sessions.collect(SessionHandle::replica)
                .thenCombine(
                        others,
                        (local, remote) -> Stream.concat(local.stream(), remote.stream())
                                .distinct()
                                .map(row -> TextRow.of(row.text(0), row.text(1), row.text(2), sourceId, row.text(3)))
                                .map(row -> new TextRow(row.values().subList(0, count)))
                                .toList())
                .thenApplyAsync(
                        rows -> new Reply.Result(new TextResult(columns.subList(0, count), rows)),
                        session.channel().eventLoop());
    }

    /** Lists events of the cluster's binlog. The caller must check the privilege. Completes on the event loop. */
    public CompletionStage<Reply> events(EventListing listing) {
        return CompletableFuture.supplyAsync(() -> readEvents(listing), binlogReaders.lookups())
                .thenApplyAsync(reply -> reply, session.channel().eventLoop());
    }

    private Reply readEvents(EventListing listing) {
        List<ColumnDefinition> columns = List.of(
                text("Log_name"),
                number("Pos"),
                text("Event_type"),
                number("Server_id"),
                number("End_log_pos"),
                text("Info"));
        LogHistory history = session.cluster().transactions().orElseThrow();
        var dialect = session.engine().lastKnown().orElseThrow().flavor().relay();
        try {
            return new Reply.Result(new TextResult(columns, listing.rows(history, dialect)));
        } catch (SqlException e) {
            return new Reply.Failure(e.error());
        } catch (InterruptedException e) {
            throw new IllegalStateException("a thread that reads the log was interrupted", e);
        }
    }

    /**
     * Returns whether this node answers the query. The current binlog position must come from the leader, because a
     * snapshot taken under a lock relies on it.
     */
    private boolean isAnsweredLocally(Query query) {
        return switch (query) {
            case STATUS, FILES ->
                session.isPeer() || session.cluster().leaderAddress().isEmpty();
            case SELECT_PURGED, SHOW_PURGED, REPLICA_UPDATES -> isMySql();
            case SLAVE_UPDATES, REPLICA_STATUS -> true;
        };
    }

    /** Builds the result of the query. Reads files and may be called from any thread. */
    private TextResult buildResult(Query query, LogHistory history) {
        long firstSeq = history.firstSeq();
        CommitPoint commitPoint = history.committed();
        return switch (query) {
            case STATUS -> status(commitPoint);
            case REPLICA_STATUS ->
                new TextResult(List.of(text(isMySql() ? "Replica_IO_State" : "Slave_IO_State")), List.of());
            case FILES ->
                new TextResult(
                        List.of(text("Log_name"), number("File_size")),
                        Stream.of(firstSeq, commitPoint.seq() + 1)
                                .distinct()
                                .map(seq -> TextRow.of(BinlogFile.name(seq), START_POSITION))
                                .toList());
            case SELECT_PURGED ->
                TextResult.of(
                        "@@global.gtid_purged", history.positionAt(firstSeq - 1).text());
            case SHOW_PURGED ->
                variable("gtid_purged", history.positionAt(firstSeq - 1).text());
            case SLAVE_UPDATES -> variable("log_slave_updates", "ON");
            case REPLICA_UPDATES -> variable("log_replica_updates", "ON");
        };
    }

    private static TextResult variable(String name, String value) {
        return new TextResult(List.of(text("Variable_name"), text("Value")), List.of(TextRow.of(name, value)));
    }

    private TextResult status(CommitPoint commitPoint) {
        List<ColumnDefinition> columns = List.of(
                text("File"),
                number("Position"),
                text("Binlog_Do_DB"),
                text("Binlog_Ignore_DB"),
                text("Executed_Gtid_Set"));
        String[] values = {
            BinlogFile.name(commitPoint.seq() + 1),
            START_POSITION,
            "",
            "",
            commitPoint.position().text()
        };
        int count = isMySql() ? values.length : values.length - 1;
        return new TextResult(columns.subList(0, count), List.of(TextRow.of(Arrays.copyOf(values, count))));
    }

    private boolean isMySql() {
        return session.engine()
                .lastKnown()
                .filter(engine -> engine.flavor().name().equals("mysql"))
                .isPresent();
    }
}

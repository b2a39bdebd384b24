package io.shareddb.node.accounts;

import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.peer.AccountClient;
import io.shareddb.cluster.peer.AccountQuery;
import io.shareddb.cluster.peer.AccountResponse;
import io.shareddb.cluster.peer.OperationException;
import io.shareddb.cluster.peer.PasswordRequest;
import io.shareddb.cluster.peer.PasswordResult;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.mysql.AdminPoolFactory;
import io.shareddb.engine.mysql.admin.AccountReader;
import io.shareddb.engine.mysql.client.AdminSession;
import io.shareddb.engine.mysql.flavor.DataSourceFactory;
import io.shareddb.engine.mysql.flavor.EngineAccess;
import io.shareddb.engine.mysql.flavor.MySqlProcess;
import io.shareddb.engine.mysql.sql.Quoting;
import io.shareddb.log.NodeId;
import io.shareddb.node.member.ClusterMember;
import io.shareddb.protocol.wire.Bytes;
import io.shareddb.proxy.mysql.accounts.EngineAccounts;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks up accounts and resets passwords, on this node's engine or through other nodes. Thread-safe. Methods block
 * until the engine responds.
 */
public final class AccountOperations {
    private static final Logger log = LoggerFactory.getLogger(AccountOperations.class);

    private final ClusterMember member;
    private final Supplier<Optional<EngineAccounts.Source>> engine;
    private final AccountClient peers;

    /**
     * Creates the account operations of a node.
     *
     * @param engine supplies this node's engine, or empty while it is not running
     */
    public AccountOperations(
            ClusterMember member, Supplier<Optional<EngineAccounts.Source>> engine, AccountClient peers) {
        this.member = member;
        this.engine = engine;
        this.peers = peers;
    }

    /** Returns the matching accounts of this node's engine. */
    public AccountResponse findLocal(AccountQuery query) {
        EngineAccounts.Source source =
                engine.get().orElseThrow(() -> new OperationException("this node's engine is not running"));
        try (Connection connection = source.administration().getConnection()) {
            return new AccountResponse(EngineAccounts.read(connection, source, query.user()).stream()
                    .map(account -> new AccountResponse.Account(
                            account.user(),
                            account.host(),
                            account.method(),
                            account.passwordHash().toHex(),
                            account.locked()))
                    .toList());
        } catch (SQLException e) {
            throw new OperationException("accounts cannot be read: " + e.getMessage());
        }
    }

    /**
     * Returns the accounts of {@code user} from the first peer that responds. The leader is queried first.
     *
     * @throws IOException if no peer returns its accounts
     */
    public List<AccountReader.Account> findOnPeers(String user) throws IOException {
        NodeId leader = member.role().view().leader().orElse(null);
        List<Member> candidates = new ArrayList<>(member.members());
        candidates.removeIf(other -> other.id().equals(member.localId()));
        candidates.sort((one, other) ->
                Boolean.compare(other.id().equals(leader), one.id().equals(leader)));
        String lastError = "there is no other node";
        for (Member other : candidates) {
            try {
                return peers
                        .fetchAccounts(other.apiAddress(), new AccountQuery(user))
                        .toCompletableFuture()
                        .join()
                        .accounts()
                        .stream()
                        .map(found -> new AccountReader.Account(
                                found.user(), found.host(), found.method(), Bytes.hex(found.stored()), found.locked()))
                        .toList();
            } catch (CompletionException e) {
                lastError = String.valueOf(e.getMessage());
            }
        }
        throw new IOException("no other node returned its accounts: " + lastError);
    }

    /** Resets a password on the leader's engine, from which the change replicates to all nodes. */
    public CompletionStage<PasswordResult> resetPassword(PasswordRequest request) {
        Optional<NodeId> leader = member.role().view().leader();
        if (leader.isEmpty()) {
            return CompletableFuture.failedFuture(new OperationException("there is no leader now; try again"));
        }
        if (leader.get().equals(member.localId())) {
            return CompletableFuture.completedFuture(resetPasswordLocally(request));
        }
        return member.member(leader.get())
                .map(leaderMember -> peers.setPassword(leaderMember.apiAddress(), request))
                .orElseGet(() -> CompletableFuture.failedFuture(
                        new OperationException("the leader's address is unknown: " + leader.get())));
    }

    /**
     * Resets a password on this node's engine. Creates the account with all privileges if it does not exist.
     *
     * @throws OperationException if this node is not a writable leader, or if the change is refused
     */
    public PasswordResult resetPasswordLocally(PasswordRequest request) {
        MySqlProcess running = member.engine()
                .map(MySqlProcess::of)
                .filter(process -> member.role().view().writable())
                .orElseThrow(() -> new OperationException(
                        "this node is not the leader, or does not accept writes now; try again"));
        if (request.user().equalsIgnoreCase(EngineAccess.OPERATOR)) {
            throw new OperationException("the cluster administers its engines with " + EngineAccess.OPERATOR);
        }
        try {
            EngineAccess access = running.access();
            // Open a new connection, because only new connections write with the server ID of the current epoch.
            try (DataSourceFactory.Connections newConnections =
                            new AdminPoolFactory().open(access.host(), access.port(), access.account());
                    AdminSession session = AdminSession.open(newConnections.dataSource())) {
                return applyPassword(session, request);
            }
        } catch (EngineException e) {
            throw new OperationException(String.valueOf(e.getMessage()));
        }
    }

    private static PasswordResult applyPassword(AdminSession session, PasswordRequest request) {
        String name = Quoting.string(request.user()) + "@" + Quoting.string(request.host());
        String grantee = Quoting.string("'" + request.user() + "'@'" + request.host() + "'");
        boolean created = session.value(
                        "SELECT COUNT(*) FROM information_schema.USER_PRIVILEGES WHERE GRANTEE=" + grantee)
                .equals("0");
        String identified = name + " IDENTIFIED BY " + Quoting.string(request.password());
        try {
            if (created) {
                session.executeRaw("CREATE USER " + identified);
                session.executeRaw("GRANT ALL PRIVILEGES ON *.* TO " + name + " WITH GRANT OPTION");
            } else {
                session.executeRaw("ALTER USER " + identified + " ACCOUNT UNLOCK");
            }
        } catch (SQLException e) { // The exception's message does not contain the statement, so it is safe to report.
            throw new OperationException(
                    "the engine refused the change: error " + e.getErrorCode() + " " + e.getMessage());
        }
        log.warn("password of {} was reset from a node's machine: created={}", request, created);
        return new PasswordResult(created);
    }
}

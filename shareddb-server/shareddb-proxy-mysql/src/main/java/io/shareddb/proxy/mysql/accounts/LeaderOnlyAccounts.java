package io.shareddb.proxy.mysql.accounts;

import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.protocol.packet.SqlException;
import io.shareddb.proxy.mysql.auth.Accounts;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Admits clients only while this node is the leader. Otherwise the login fails with an error that names the leader.
 * Thread-safe.
 */
public final class LeaderOnlyAccounts implements Accounts {
    private static final int ER_OPTION_PREVENTS_STATEMENT = 1290;

    /** The SQLSTATE for a rejected connection. A driver with several hosts then tries the next one. */
    private static final String SQLSTATE_REJECTED = "08004";

    private final Accounts accounts;
    private final BooleanSupplier isLeader;
    private final Supplier<Optional<InetSocketAddress>> leader;

    /**
     * Wraps {@code accounts}. Both suppliers are called during a login, on its event loop.
     *
     * @param isLeader supplies whether this node is the leader
     * @param leader supplies the leader's MySQL endpoint, or empty if the leader is unknown or is this node
     */
    public LeaderOnlyAccounts(
            Accounts accounts, BooleanSupplier isLeader, Supplier<Optional<InetSocketAddress>> leader) {
        this.accounts = accounts;
        this.isLeader = isLeader;
        this.leader = leader;
    }

    @Override
    public CompletionStage<Optional<Entry>> find(String user, InetAddress address) {
        if (isLeader.getAsBoolean()) {
            return accounts.find(user, address);
        }
        String advice = leader.get()
                .map(endpoint -> "connect to " + endpoint.getHostString() + ":" + endpoint.getPort())
                .orElse("no leader is known now, try again");
        return CompletableFuture.failedFuture(new SqlException(new ErrPacket(
                ER_OPTION_PREVENTS_STATEMENT,
                SQLSTATE_REJECTED,
                "this node is not the leader, and only the leader accepts clients (LOGIN_ON_LEADER_ONLY): " + advice)));
    }

    @Override
    public Accounts forAnyNode() {
        return accounts;
    }

    @Override
    public CompletionStage<Boolean> mayKill(Account killer, Account owner) {
        return accounts.mayKill(killer, owner);
    }

    @Override
    public CompletionStage<Boolean> maySeeAllSessions(Account account) {
        return accounts.maySeeAllSessions(account);
    }

    @Override
    public CompletionStage<Set<String>> privileges(Account account) {
        return accounts.privileges(account);
    }
}

package io.shareddb.proxy;

import io.shareddb.engine.EngineProcess;
import io.shareddb.engine.spi.EngineAccount;
import io.shareddb.log.history.LogHistory;
import java.util.List;
import java.util.Optional;

/** The proxy of a cluster node: a {@link ClientEndpoint} whose clients use the accounts of the engine. Thread-safe. */
public interface NodeProxy extends AutoCloseable {
    ClientEndpoint endpoint();

    /** Starts to observe the committed transactions. The node calls this method once, before it starts its log. */
    default void observe(LogHistory history) {}

    /** Discards what the proxy has cached of the engine's settings. Does not block. */
    default void onEngineSettingsChanged() {}

    /** Returns the reason why clients cannot log in. It is empty if they can, or while that is unknown. */
    default Optional<LoginProblem> loginProblem() {
        return Optional.empty();
    }

    /**
     * Returns the accounts of this node's engine that may match {@code user}. Blocks. A family whose proxies ask
     * the leader about logins returns none.
     *
     * @throws io.shareddb.engine.EngineException if the engine is not running or the query fails
     */
    default List<EngineAccount> findAccounts(String user) {
        return List.of();
    }

    /**
     * Sets a password on {@code engine}, which must be writable. Creates the account with all privileges if it does not
     * exist. Blocks.
     *
     * @param account the name as an administrator writes it in this family
     * @return whether the account was created
     * @throws io.shareddb.engine.EngineException if the change is refused
     */
    boolean resetPassword(EngineProcess engine, String account, String password);

    /** Returns a loader that sends its statements through this proxy. */
    InitialLoader initialLoader();

    /** Creates a client of this proxy for the management API, without connecting. The caller closes it. */
    AdminClient newAdminClient(AdminClient.NodeNames names);

    /** Closes the endpoint and stops all threads. */
    @Override
    void close();

    /** A reason why clients cannot log in. */
    enum LoginProblem {
        /** No account has a password that the proxy can verify. */
        NO_USABLE_ACCOUNT,
        /** Remote clients may connect, but every usable account is limited to this machine. */
        LOCAL_ACCOUNTS_ONLY
    }
}

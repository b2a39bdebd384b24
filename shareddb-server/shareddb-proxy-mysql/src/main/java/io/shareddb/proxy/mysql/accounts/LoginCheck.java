package io.shareddb.proxy.mysql.accounts;

import io.netty.util.concurrent.DefaultThreadFactory;
import io.shareddb.engine.mysql.admin.AccountReader;
import io.shareddb.engine.mysql.flavor.EngineAccess;
import io.shareddb.proxy.NodeProxy.LoginProblem;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects that no account is left with which clients can log in. The check runs after each account change. Thread-safe.
 */
public final class LoginCheck implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(LoginCheck.class);
    private static final int POLL_SECONDS = 2;
    private static final Set<String> LOCAL_HOSTS = Set.of("localhost", "127.0.0.1", "::1");

    private final Predicate<String> userFilter;
    private final BooleanSupplier allowsRemoteClients;
    private final Supplier<Optional<EngineAccounts.Source>> engine;
    private final LongSupplier accountsSeq;
    private final ScheduledExecutorService scheduler =
            Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory("login-check", true));
    private long checkedSeq = -1; // Accessed only by the polling thread.
    private volatile Optional<LoginProblem> problem = Optional.empty();

    /**
     * Starts polling.
     *
     * @param userFilter tests whether a user name may log in
     * @param allowsRemoteClients supplies whether clients on other machines may connect
     * @param engine supplies this node's engine, or empty while it is not running
     * @param accountsSeq supplies the sequence number of the last account change
     */
    public LoginCheck(
            Predicate<String> userFilter,
            BooleanSupplier allowsRemoteClients,
            Supplier<Optional<EngineAccounts.Source>> engine,
            LongSupplier accountsSeq) {
        this.userFilter = userFilter;
        this.allowsRemoteClients = allowsRemoteClients;
        this.engine = engine;
        this.accountsSeq = accountsSeq;
        var _ = scheduler.scheduleWithFixedDelay(this::poll, POLL_SECONDS, POLL_SECONDS, TimeUnit.SECONDS);
    }

    /** Returns the reason why clients cannot log in. It is empty if they can, or while that is unknown. */
    public Optional<LoginProblem> problem() {
        return problem;
    }

    private void poll() {
        long seq = accountsSeq.getAsLong();
        if (seq == checkedSeq && problem.isEmpty()) {
            return;
        }
        try {
            Optional<EngineAccounts.Source> source = engine.get();
            if (source.isPresent()) {
                problem = findProblem(source.get());
                checkedSeq = seq;
            }
        } catch (SQLException | RuntimeException e) { // The engine is shutting down.
            log.debug("cannot check the accounts: {}", e.toString());
        }
    }

    private Optional<LoginProblem> findProblem(EngineAccounts.Source source) throws SQLException {
        try (Connection connection = source.administration().getConnection()) {
            source.prepare(connection);
            if (!AccountReader.anyMatch(connection, this::isUsable)) {
                return Optional.of(LoginProblem.NO_USABLE_ACCOUNT);
            }
            return !allowsRemoteClients.getAsBoolean()
                            || AccountReader.anyMatch(
                                    connection, account -> isUsable(account) && !LOCAL_HOSTS.contains(account.host()))
                    ? Optional.empty()
                    : Optional.of(LoginProblem.LOCAL_ACCOUNTS_ONLY);
        }
    }

    private boolean isUsable(AccountReader.Account account) {
        StoredAccount stored = StoredAccount.of(account);
        return !account.locked()
                && !EngineAccess.isNodeUser(account.user())
                && userFilter.test(account.user())
                && stored.hasSupportedPlugin()
                && stored.credential().isPresent();
    }

    @Override
    public void close() {
        scheduler.shutdownNow();
    }
}

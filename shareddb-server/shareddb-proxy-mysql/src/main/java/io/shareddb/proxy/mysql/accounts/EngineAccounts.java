package io.shareddb.proxy.mysql.accounts;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.netty.util.NetUtil;
import io.shareddb.engine.mysql.admin.AccountReader;
import io.shareddb.engine.mysql.flavor.AccountDialect;
import io.shareddb.engine.mysql.flavor.EngineAccess;
import io.shareddb.engine.mysql.flavor.NetworkPath;
import io.shareddb.engine.sql.Jdbc;
import io.shareddb.log.io.FailureText;
import io.shareddb.log.io.WorkerPools;
import io.shareddb.protocol.auth.Credential;
import io.shareddb.protocol.auth.LoginSecret;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.protocol.packet.SqlException;
import io.shareddb.proxy.mysql.auth.Accounts;
import java.io.IOException;
import java.net.InetAddress;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Authenticates clients against the accounts of the engine. A login queries this node's engine, unless the
 * {@link AccountCache} has its user name. If the engine does not respond or lacks the last account change, another
 * node is queried.
 *
 * <p>The proxy verifies the password against the engine's stored hash. The engine enforces locks, expiry, limits and
 * privileges itself when the session's backend logs in with that account.
 *
 * <p>Thread-safe. Queries run on this object's own threads.
 */
public final class EngineAccounts implements Accounts, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(EngineAccounts.class);
    private static final int THREADS = 2;
    private static final int MAX_QUEUED_LOOKUPS = 1000;
    private static final int QUERY_TIMEOUT_SECONDS = 5;
    private static final int MAX_PASSWORD_CACHE_BYTES = 4 << 20;
    private static final int PASSWORD_ENTRY_BYTES = 400;

    /** The delay before another node is queried too. A healthy engine responds within a few milliseconds. */
    private static final int FALLBACK_DELAY_MILLIS = 500;

    /** Limits the wait of a client. The timeout of a query has no effect while the engine's disk hangs. */
    private static final int DEADLINE_SECONDS = 10;

    private static final ErrPacket LOOKUP_UNAVAILABLE = new ErrPacket(
            1290,
            "HY000",
            "cannot check the login: neither this node's engine nor another node is available;"
                    + " try again, or use another node");

    /** The privileges that allow killing other accounts' sessions, as MariaDB and MySQL spell them. */
    private static final Set<String> KILL_PRIVILEGES = Set.of("CONNECTION ADMIN", "CONNECTION_ADMIN", "SUPER");

    /** In MySQL, only an account with this privilege may kill the sessions of an account that has it. */
    private static final String SYSTEM_USER = "SYSTEM_USER";

    private final Predicate<String> userFilter;
    private final Supplier<Optional<Source>> engine;
    private final RemoteLookup remoteLookup;
    private final AccountCache cache;

    /**
     * Verified passwords, so that the next login needs neither the slow hash nor the password on the wire. The key
     * includes the stored hash, so a password change causes a cache miss.
     */
    private final Cache<StoredAccount, LoginSecret.Password> passwordCache = Caffeine.newBuilder()
            .executor(Runnable::run)
            .maximumWeight(MAX_PASSWORD_CACHE_BYTES)
            .weigher((StoredAccount account, LoginSecret.Password password) ->
                    PASSWORD_ENTRY_BYTES + password.text().length())
            .build();

    private final ThreadPoolExecutor executor;
    private final ThreadPoolExecutor remoteExecutor;

    /**
     * The engine from which accounts are read.
     *
     * @param administration connections to the engine with the privilege to read all accounts
     * @param dialect the engine's account dialect
     * @param host the engine's host
     * @param path how the engine sees the connections of this node
     * @param await a query that waits until the engine has applied the last account change; empty if it already has
     */
    public record Source(
            DataSource administration, AccountDialect dialect, String host, NetworkPath path, Optional<String> await) {
        /**
         * Prepares {@code connection} for reading accounts and privileges.
         *
         * @throws SQLException if the engine lacks the last account change, because a client can provoke that lag
         */
        void prepare(Connection connection) throws SQLException {
            if (dialect.showHashesStatement().isPresent()) {
                Jdbc.execute(connection, dialect.showHashesStatement().get());
            }
            if (await.isPresent()
                    && !Jdbc.query(connection, row -> "0".equals(row.getString(1)), await.get())
                            .contains(true)) {
                throw new SQLException("this node's engine has not applied the last account change");
            }
        }
    }

    /** Looks up accounts on another node. */
    @FunctionalInterface
    public interface RemoteLookup {
        /** Calls {@link AccountReader#find} on another node. Blocks. */
        List<AccountReader.Account> find(String user) throws IOException;
    }

    /**
     * Creates the account lookup for an engine.
     *
     * @param userFilter tests whether a user name may log in
     * @param engine supplies this node's engine, or empty while it is not running; called for each login, and must not
     *     block
     * @param remoteLookup the fallback for when this node's engine does not respond
     */
    public EngineAccounts(
            Predicate<String> userFilter,
            Supplier<Optional<Source>> engine,
            RemoteLookup remoteLookup,
            AccountHistory history) {
        this.cache = new AccountCache(history, System::nanoTime);
        this.userFilter = userFilter;
        this.engine = engine;
        this.remoteLookup = remoteLookup;
        executor = WorkerPools.create(THREADS, MAX_QUEUED_LOOKUPS, "accounts");
        remoteExecutor = WorkerPools.create(THREADS, MAX_QUEUED_LOOKUPS, "accounts-elsewhere");
    }

    /**
     * Forgets the cached accounts, and configures the engine to trust the client addresses that this proxy reports.
     * Call this method after the engine may have been restarted or replaced.
     */
    public void engineChanged() {
        cache.clear();
        try {
            executor.execute(() -> {
                try {
                    Optional<Source> source = engine.get();
                    if (source.isPresent()) {
                        try (Connection connection =
                                source.get().administration().getConnection()) {
                            trustProxy(connection, source.get());
                        }
                    }
                } catch (SQLException | IOException | RuntimeException e) {
                    log.debug("cannot configure the engine to trust forwarded client addresses: {}", e.toString());
                }
            });
        } catch (RejectedExecutionException e) {
            log.debug(
                    "skipped configuring the engine, because each of the {} queued logins configures it",
                    MAX_QUEUED_LOOKUPS);
        }
    }

    @Override
    public CompletionStage<Optional<Entry>> find(String user, InetAddress address) {
        if (EngineAccess.isNodeUser(user) || !userFilter.test(user)) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        return cachedOrLookUp(user).handle((found, failure) -> {
            if (failure != null) {
                log.warn("accounts cannot be read: {}", FailureText.of(failure));
                throw new CompletionException(new SqlException(LOOKUP_UNAVAILABLE));
            }
            List<StoredAccount> stored = found.stream().map(StoredAccount::of).toList();
            return choose(stored, address).flatMap(account -> entry(account, user, address));
        });
    }

    private CompletableFuture<List<AccountReader.Account>> cachedOrLookUp(String user) {
        // A node without a usable engine does not learn of changed accounts.
        return cache.get(user)
                .filter(accounts -> engine.get().isPresent())
                .map(CompletableFuture::completedFuture)
                .orElseGet(() -> lookUp(user));
    }

    /**
     * Queries this node's engine. If the query fails or is slow, another node is queried too, because the engine may be
     * hanging or starting. The first result wins.
     */
    @SuppressWarnings("FutureReturnValueIgnored") // The outcomes of both lookups complete the returned future.
    private CompletableFuture<List<AccountReader.Account>> lookUp(String user) {
        CompletableFuture<List<AccountReader.Account>> result = new CompletableFuture<>();
        CompletableFuture<List<AccountReader.Account>> localResult = new CompletableFuture<>();
        CompletableFuture<List<AccountReader.Account>> remoteResult = new CompletableFuture<>();
        AtomicBoolean remoteLookupStarted = new AtomicBoolean();
        Runnable startRemoteLookup = () -> {
            if (!result.isDone() && remoteLookupStarted.compareAndSet(false, true)) {
                submitLookup(remoteResult, result, remoteExecutor, () -> remoteLookup.find(user));
            }
        };
        localResult.whenComplete((found, failure) -> completeFromLookup(result, found, failure, remoteResult));
        remoteResult.whenComplete((found, failure) -> completeFromLookup(result, found, failure, localResult));
        submitLookup(localResult, result, executor, () -> readLocally(user));
        localResult.exceptionally(failure -> {
            startRemoteLookup.run();
            return List.of();
        });
        CompletableFuture.delayedExecutor(FALLBACK_DELAY_MILLIS, TimeUnit.MILLISECONDS, Runnable::run)
                .execute(startRemoteLookup);
        return result.orTimeout(DEADLINE_SECONDS, TimeUnit.SECONDS);
    }

    /**
     * Completes {@code result} with the outcome of one lookup. A failure counts only if {@code other} has failed too.
     */
    private static <T> void completeFromLookup(
            CompletableFuture<T> result, T found, @Nullable Throwable failure, CompletableFuture<T> other) {
        if (failure == null) {
            result.complete(found);
        } else if (other.isCompletedExceptionally()) {
            result.completeExceptionally(failure);
        }
    }

    /**
     * Runs {@code lookup} on {@code threads} and completes {@code outcome}. Skips the lookup if {@code result} is
     * already done.
     */
    private static <T> void submitLookup(
            CompletableFuture<T> outcome, CompletableFuture<T> result, ThreadPoolExecutor threads, Callable<T> lookup) {
        try {
            threads.execute(() -> {
                if (result.isDone()) {
                    return;
                }
                try {
                    outcome.complete(lookup.call());
                } catch (Exception e) {
                    outcome.completeExceptionally(e);
                }
            });
        } catch (RejectedExecutionException e) {
            outcome.completeExceptionally(e);
        }
    }

    /** Applies the engines' rules for {@code KILL}. Roles never empower the killer, and always protect the owner. */
    @Override
    public CompletionStage<Boolean> mayKill(Account killer, Account owner) {
        return checkAsync((connection, dialect) -> {
            Set<String> killerPrivileges = privileges(connection, killer);
            boolean mayKillOthers = killerPrivileges.stream().anyMatch(KILL_PRIVILEGES::contains);
            return mayKillOthers
                    && (killerPrivileges.contains(SYSTEM_USER) || !isSystemUser(connection, dialect, owner));
        });
    }

    @Override
    public CompletionStage<Boolean> maySeeAllSessions(Account account) {
        return checkAsync(
                (connection, dialect) -> privileges(connection, account).contains("PROCESS"));
    }

    private interface PrivilegeCheck {
        boolean test(Connection connection, AccountDialect dialect) throws SQLException;
    }

    private CompletionStage<Boolean> checkAsync(PrivilegeCheck check) {
        try {
            return CompletableFuture.supplyAsync(() -> passes(check), executor)
                    .completeOnTimeout(false, DEADLINE_SECONDS, TimeUnit.SECONDS);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.completedFuture(false);
        }
    }

    private boolean passes(PrivilegeCheck check) {
        Optional<Source> source = engine.get();
        if (source.isEmpty()) {
            return false;
        }
        try (Connection connection = source.get().administration().getConnection()) {
            source.get().prepare(connection);
            return check.test(connection, source.get().dialect());
        } catch (SQLException e) {
            log.warn("privileges cannot be read: {}", FailureText.of(e));
            return false;
        }
    }

    private static boolean isSystemUser(Connection connection, AccountDialect dialect, Account account)
            throws SQLException {
        Optional<String> query = dialect.systemRoleQuery();
        String identity = account.identity().orElse(account.user() + "@%");
        return privileges(connection, account).contains(SYSTEM_USER)
                || (query.isPresent()
                        && !Jdbc.query(connection, row -> true, query.get(), identity)
                                .isEmpty());
    }

    @Override
    public CompletionStage<Set<String>> privileges(Account account) {
        CompletableFuture<Set<String>> result = new CompletableFuture<>();
        submitLookup(result, result, executor, () -> {
            Source source = engine.get().orElseThrow(() -> new IOException("this node's engine is not running"));
            try (Connection connection = source.administration().getConnection()) {
                source.prepare(connection);
                return privileges(connection, account);
            }
        });
        return result.orTimeout(DEADLINE_SECONDS, TimeUnit.SECONDS);
    }

    private static Set<String> privileges(Connection connection, Account account) throws SQLException {
        String identity = account.identity().orElse(account.user() + "@%");
        int atSignIndex = identity.lastIndexOf('@');
        Set<String> found = new HashSet<>();
        try (PreparedStatement query = connection.prepareStatement(
                "SELECT privilege_type FROM information_schema.user_privileges WHERE grantee = ?")) {
            query.setQueryTimeout(QUERY_TIMEOUT_SECONDS);
            query.setString(
                    1, "'" + identity.substring(0, atSignIndex) + "'@'" + identity.substring(atSignIndex + 1) + "'");
            try (ResultSet rows = query.executeQuery()) {
                while (rows.next()) {
                    found.add(rows.getString(1));
                }
            }
        }
        return found;
    }

    private List<AccountReader.Account> readLocally(String user) throws SQLException, IOException {
        AccountCache.Version version = cache.version();
        Source source = engine.get().orElseThrow(() -> new IOException("this node's engine is not running"));
        try (Connection connection = source.administration().getConnection()) {
            Optional<AccountCache.KnownNames> cached = cache.namesFor(user);
            if (cached.isEmpty()) { // The cache is emptied after a restart of the engine, and expires within seconds.
                trustProxy(connection, source);
            }
            source.prepare(connection);
            AccountCache.KnownNames known = cached.isPresent() ? cached.get() : readNames(connection, source, version);
            List<AccountReader.Account> accounts =
                    reachable(AccountReader.find(connection, user, known.names()), source);
            if (source.await().isEmpty()) {
                cache.put(user, accounts, version.asOldAs(known.version()));
            }
            return accounts;
        }
    }

    private AccountCache.KnownNames readNames(Connection connection, Source source, AccountCache.Version version)
            throws SQLException {
        var read = new AccountCache.KnownNames(AccountReader.readNames(connection), version);
        if (source.await().isEmpty()) {
            cache.putNames(read);
        }
        return read;
    }

    /**
     * Returns the accounts in {@code source} that may match a client with the given user name. If the engine does not
     * know its node as {@code localhost}, accounts at that host yield to others that match a client on the node's
     * machine, as they would on a direct connection.
     */
    public static List<AccountReader.Account> read(Connection connection, Source source, String user)
            throws SQLException {
        source.prepare(connection);
        return reachable(AccountReader.find(connection, user), source);
    }

    private static List<AccountReader.Account> reachable(List<AccountReader.Account> all, Source source) {
        if (source.path() == NetworkPath.LOCAL) {
            return all;
        }
        List<AccountReader.Account> remote = all.stream()
                .filter(account -> !new HostPattern(account.host()).isLocal())
                .toList();
        return remote.stream().anyMatch(account -> new HostPattern(account.host()).matches(NetUtil.LOCALHOST4))
                ? remote
                : all;
    }

    private static void trustProxy(Connection connection, Source source) throws SQLException, IOException {
        if (source.path().passesClientAddress(source.dialect())) {
            String sql = source.dialect().trustProxyStatement().orElseThrow();
            try (PreparedStatement trust = connection.prepareStatement(sql)) {
                trust.setString(1, NetUtil.toAddressString(NetworkPath.sourceAddress(source.host())));
                trust.execute();
            }
        }
    }

    /** Returns the account that the engine would choose for a client from {@code address}. */
    static Optional<StoredAccount> choose(List<StoredAccount> accounts, InetAddress address) {
        return accounts.stream()
                .filter(account -> account.host().matches(address))
                .min(StoredAccount.ORDER);
    }

    private Optional<Entry> entry(StoredAccount stored, String user, InetAddress address) {
        if (!stored.hasSupportedPlugin()) {
            throw new CompletionException(new SqlException(new ErrPacket(
                    1045,
                    "28000",
                    "Access denied for user '" + user + "'@'" + address.getHostAddress()
                            + "': its authentication plugin " + stored.method()
                            + " cannot be used through Shared DB (expected: mysql_native_password or"
                            + " caching_sha2_password)")));
        }
        Account account = new Account(
                user,
                Optional.of(stored.identity()),
                stored.host().isLocal(),
                stored.limits(),
                stored.passwordVersion());
        Optional<Credential> credential = Optional.ofNullable(passwordCache.getIfPresent(stored))
                .<Credential>map(password -> new Credential.PlainPassword(password.text()))
                .or(stored::credential);
        return credential.map(found -> new Entry(account, found, presented -> cachePassword(stored, presented)));
    }

    private void cachePassword(StoredAccount stored, LoginSecret presented) {
        if (presented instanceof LoginSecret.Password password
                && !password.text().isEmpty()) {
            passwordCache.put(stored, password);
        }
    }

    @Override
    public void close() {
        executor.shutdownNow();
        remoteExecutor.shutdownNow();
    }
}

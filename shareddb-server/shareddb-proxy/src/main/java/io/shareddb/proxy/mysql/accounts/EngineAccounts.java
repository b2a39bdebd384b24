package io.shareddb.proxy.mysql.accounts;

import io.netty.util.NetUtil;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.shareddb.engine.mysql.admin.AccountReader;
import io.shareddb.engine.mysql.flavor.AccountDialect;
import io.shareddb.engine.mysql.flavor.EngineAccess;
import io.shareddb.log.io.FailureText;
import io.shareddb.protocol.auth.Credential;
import io.shareddb.protocol.auth.LoginSecret;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.protocol.packet.SqlException;
import io.shareddb.proxy.mysql.auth.Accounts;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Authenticates clients against the accounts of the engine. Each login queries this node's engine, so changes to
 * accounts take effect immediately. If the engine does not respond, another node is queried.
 *
 * <p>The proxy verifies the password against the engine's stored hash. The engine enforces locks, expiry, limits and
 * privileges itself when the session's backend logs in with that account.
 *
 * <p>Thread-safe. Queries run on this object's own threads.
 */
public final class EngineAccounts implements Accounts, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(EngineAccounts.class);
    private static final int THREADS = 2;
    private static final int MAX_WAITING = 1000;
    private static final int QUERY_SECONDS = 5;

    /** The delay before another node is queried too. A healthy engine responds within a few milliseconds. */
    private static final int PATIENCE_MILLIS = 500;

    private static final ErrPacket NO_ANSWER = new ErrPacket(
            1290,
            "HY000",
            "cannot check the login: neither this node's engine nor another node is available;"
                    + " try again, or use another node");

    /** The privileges that allow killing other accounts' sessions: MariaDB's, MySQL's, and the legacy one of both. */
    private static final Set<String> ENDS_SESSIONS = Set.of("CONNECTION ADMIN", "CONNECTION_ADMIN", "SUPER");

    /** In MySQL, only an account with this privilege may kill the sessions of an account that has it. */
    private static final String SYSTEM_USER = "SYSTEM_USER";

    private final Predicate<String> admitted;
    private final Supplier<Optional<Source>> engine;
    private final Elsewhere elsewhere;
    private final KnownPasswords known = new KnownPasswords();
    private final ThreadPoolExecutor executor;
    private final ThreadPoolExecutor remote;

    /**
     * The engine from which accounts are read.
     *
     * @param administration connections to the engine with the privilege to read all accounts
     * @param dialect the engine's account dialect
     * @param host the engine's host
     * @param await a query that waits until the engine has applied the last account change; empty if it already has
     */
    public record Source(DataSource administration, AccountDialect dialect, String host, Optional<String> await) {
        /** Returns the statements to execute before reading accounts. */
        List<String> preparations() {
            return Stream.concat(dialect.showHashes().stream(), await.stream()).toList();
        }
    }

    /** Looks up accounts on another node. */
    @FunctionalInterface
    public interface Elsewhere {
        /** Calls {@link AccountReader#find} on another node. Blocks. */
        List<AccountReader.Account> find(String user) throws IOException;
    }

    /**
     * Creates the account lookup for an engine.
     *
     * @param admitted tests whether a user name may log in
     * @param engine supplies this node's engine, or empty while it is not running; called for each login on a thread of
     *     this object
     * @param elsewhere the fallback for when this node's engine does not respond
     */
    public EngineAccounts(Predicate<String> admitted, Supplier<Optional<Source>> engine, Elsewhere elsewhere) {
        this.admitted = admitted;
        this.engine = engine;
        this.elsewhere = elsewhere;
        executor = threads("accounts");
        remote = threads("accounts-elsewhere");
    }

    private static ThreadPoolExecutor threads(String name) {
        ThreadPoolExecutor threads = new ThreadPoolExecutor(
                THREADS,
                THREADS,
                10,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(MAX_WAITING),
                new DefaultThreadFactory(name, true));
        threads.allowCoreThreadTimeOut(true);
        return threads;
    }

    /**
     * Configures the engine to trust the client addresses that this proxy reports. Call this method after the engine
     * may have been restarted or replaced.
     */
    public void engineChanged() {
        try {
            executor.execute(() -> {
                try {
                    Optional<Source> source = engine.get();
                    if (source.isPresent()) {
                        try (Connection connection =
                                source.get().administration().getConnection()) {
                            trust(connection, source.get());
                        }
                    }
                } catch (SQLException | IOException | RuntimeException e) {
                    log.debug("engine cannot be told to believe addresses now: {}", e.toString());
                }
            });
        } catch (RejectedExecutionException e) {
            log.debug("{} logins wait already, each of which does it", MAX_WAITING);
        }
    }

    @Override
    public CompletionStage<Optional<Entry>> find(String user, InetAddress address) {
        if (user.equalsIgnoreCase(EngineAccess.OPERATOR) || !admitted.test(user)) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        return ask(user).handle((found, failure) -> {
            if (failure != null) {
                log.warn("accounts cannot be read: {}", FailureText.of(failure));
                throw new CompletionException(new SqlException(NO_ANSWER));
            }
            List<StoredAccount> stored = found.stream().map(StoredAccount::of).toList();
            return choose(stored, address).flatMap(account -> entry(account, user, address));
        });
    }

    /**
     * Queries this node's engine. If the query fails or is slow, another node is queried too, because the engine may be
     * hanging or starting. The first result wins.
     */
    @SuppressWarnings("FutureReturnValueIgnored") // The outcomes of both lookups complete the returned future.
    private CompletableFuture<List<AccountReader.Account>> ask(String user) {
        CompletableFuture<List<AccountReader.Account>> answer = new CompletableFuture<>();
        CompletableFuture<List<AccountReader.Account>> here = new CompletableFuture<>();
        CompletableFuture<List<AccountReader.Account>> there = new CompletableFuture<>();
        AtomicBoolean asked = new AtomicBoolean();
        Runnable askThere = () -> {
            if (!answer.isDone() && asked.compareAndSet(false, true)) {
                complete(there, answer, remote, () -> elsewhere.find(user));
            }
        };
        here.whenComplete((found, failure) -> settle(answer, found, failure, there));
        there.whenComplete((found, failure) -> settle(answer, found, failure, here));
        complete(here, answer, executor, () -> readHere(user));
        here.exceptionally(failure -> {
            askThere.run();
            return List.of();
        });
        CompletableFuture.delayedExecutor(PATIENCE_MILLIS, TimeUnit.MILLISECONDS, Runnable::run)
                .execute(askThere);
        return answer;
    }

    /**
     * Completes {@code answer} with the outcome of one lookup. A failure counts only if {@code other} has failed too.
     */
    private static <T> void settle(
            CompletableFuture<T> answer, T found, @Nullable Throwable failure, CompletableFuture<T> other) {
        if (failure == null) {
            answer.complete(found);
        } else if (other.isCompletedExceptionally()) {
            answer.completeExceptionally(failure);
        }
    }

    /**
     * Runs {@code question} on {@code threads} and completes {@code asked}. Skips it if {@code answer} is already done.
     */
    private static <T> void complete(
            CompletableFuture<T> asked, CompletableFuture<T> answer, ThreadPoolExecutor threads, Callable<T> question) {
        try {
            threads.execute(() -> {
                if (answer.isDone()) {
                    return;
                }
                try {
                    asked.complete(question.call());
                } catch (Exception e) {
                    asked.completeExceptionally(e);
                }
            });
        } catch (RejectedExecutionException e) {
            asked.completeExceptionally(e);
        }
    }

    @Override
    public CompletionStage<Boolean> mayKill(Account killer, Account owner) {
        return judge(() -> isGranted(killer, owner));
    }

    @Override
    public CompletionStage<Boolean> mayWatch(Account account) {
        return judge(() -> maySeeAll(account));
    }

    private CompletionStage<Boolean> judge(Supplier<Boolean> judgement) {
        try {
            return CompletableFuture.supplyAsync(judgement, executor);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.completedFuture(false);
        }
    }

    private boolean maySeeAll(Account account) {
        Optional<Source> source = engine.get();
        if (source.isEmpty()) {
            return false;
        }
        try (Connection connection = source.get().administration().getConnection()) {
            return privileges(connection, account).contains("PROCESS");
        } catch (SQLException e) {
            log.warn("privileges cannot be read: {}", FailureText.of(e));
            return false;
        }
    }

    /** Applies the engines' rules for {@code KILL}. Only the account's own privileges count, not those of its roles. */
    private boolean isGranted(Account killer, Account owner) {
        Optional<Source> source = engine.get();
        if (source.isEmpty()) {
            return false;
        }
        try (Connection connection = source.get().administration().getConnection()) {
            Set<String> rights = privileges(connection, killer);
            boolean others = rights.stream().anyMatch(ENDS_SESSIONS::contains);
            return others
                    && (rights.contains(SYSTEM_USER)
                            || !privileges(connection, owner).contains(SYSTEM_USER));
        } catch (SQLException e) {
            log.warn("privileges cannot be read: {}", FailureText.of(e));
            return false;
        }
    }

    @Override
    public CompletionStage<Set<String>> privileges(Account account) {
        CompletableFuture<Set<String>> answer = new CompletableFuture<>();
        complete(answer, answer, executor, () -> {
            Source source = engine.get().orElseThrow(() -> new IOException("this node's engine is not running"));
            try (Connection connection = source.administration().getConnection()) {
                return privileges(connection, account);
            }
        });
        return answer;
    }

    private static Set<String> privileges(Connection connection, Account account) throws SQLException {
        String identity = account.identity().orElse(account.user() + "@%");
        int at = identity.lastIndexOf('@');
        Set<String> found = new HashSet<>();
        try (PreparedStatement query = connection.prepareStatement(
                "SELECT privilege_type FROM information_schema.user_privileges WHERE grantee = ?")) {
            query.setQueryTimeout(QUERY_SECONDS);
            query.setString(1, "'" + identity.substring(0, at) + "'@'" + identity.substring(at + 1) + "'");
            try (ResultSet rows = query.executeQuery()) {
                while (rows.next()) {
                    found.add(rows.getString(1));
                }
            }
        }
        return found;
    }

    private List<AccountReader.Account> readHere(String user) throws SQLException, IOException {
        Source source = engine.get().orElseThrow(() -> new IOException("this node's engine is not running"));
        return read(source, user);
    }

    private static List<AccountReader.Account> read(Source source, String user) throws SQLException, IOException {
        try (Connection connection = source.administration().getConnection()) {
            trust(connection, source);
            return read(connection, source, user);
        }
    }

    /** Returns the accounts in {@code source} that may match a client with the given user name. */
    public static List<AccountReader.Account> read(Connection connection, Source source, String user)
            throws SQLException {
        try (Statement statement = connection.createStatement()) {
            for (String first : source.preparations()) {
                statement.execute(first);
            }
        }
        return AccountReader.find(connection, user);
    }

    private static void trust(Connection connection, Source source) throws SQLException, IOException {
        Optional<String> statement = source.dialect().trust();
        if (statement.isPresent()) {
            try (PreparedStatement trust = connection.prepareStatement(statement.get())) {
                trust.setString(1, addressTowards(source.host()));
                trust.execute();
            }
        }
    }

    /** Returns the local address through which this machine reaches {@code host}. No packet is sent. */
    private static String addressTowards(String host) throws IOException {
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.connect(InetAddress.getByName(host), 9);
            return NetUtil.toAddressString(socket.getLocalAddress());
        }
    }

    /** Returns the account that the engine would choose for a client from {@code address}. */
    static Optional<StoredAccount> choose(List<StoredAccount> accounts, InetAddress address) {
        return accounts.stream()
                .filter(account -> account.host().matches(address))
                .min(StoredAccount.ORDER);
    }

    private Optional<Entry> entry(StoredAccount stored, String user, InetAddress address) {
        if (!stored.checkable()) {
            throw new CompletionException(new SqlException(new ErrPacket(
                    1045,
                    "28000",
                    "Access denied for user '" + user + "'@'" + address.getHostAddress()
                            + "': its authentication plugin " + stored.method()
                            + " cannot be used through Shared DB (expected: mysql_native_password or"
                            + " caching_sha2_password)")));
        }
        Account account =
                new Account(user, Optional.of(stored.identity()), stored.host().local());
        Optional<Credential> credential = known.find(stored)
                .<Credential>map(password -> new Credential.PlainPassword(password.text()))
                .or(stored::credential);
        return credential.map(found -> new Entry(account, found, shown -> learn(stored, shown)));
    }

    private void learn(StoredAccount stored, LoginSecret shown) {
        if (shown instanceof LoginSecret.Password password && !password.text().isEmpty()) {
            known.add(stored, password);
        }
    }

    @Override
    public void close() {
        executor.shutdownNow();
        remote.shutdownNow();
    }
}

package io.shareddb.engine.mysql.admin;

import io.shareddb.engine.mysql.client.EngineErrors;
import io.shareddb.engine.mysql.sql.Quoting;
import io.shareddb.engine.mysql.sql.SqlTokens;
import io.shareddb.engine.spi.AccountLimits;
import io.shareddb.engine.sql.Jdbc;
import io.shareddb.protocol.auth.CachingSha2Password;
import io.shareddb.protocol.auth.NativePassword;
import io.shareddb.protocol.wire.Bytes;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Reads accounts from the engine's in-memory cache, which the engine uses to authenticate logins. The grant tables may
 * differ from the cache, because a direct change or a loaded dump takes effect only after {@code FLUSH PRIVILEGES}.
 * Stateless.
 */
public final class AccountReader {

    private static final int QUERY_TIMEOUT_SECONDS = 5;
    // The column's collation would merge names that differ only in case.
    private static final String GRANTEES =
            "SELECT DISTINCT GRANTEE, HEX(GRANTEE) FROM information_schema.USER_PRIVILEGES";

    /** MariaDB has one limit of wrong passwords for all accounts, which is off at its highest value. */
    private static final String BLOCKS_ALL_ACCOUNTS = "SELECT 0 /*M! + (@@max_password_errors < 4294967295) */";

    private static final List<String> HOURLY_LIMITS =
            List.of("MAX_QUERIES_PER_HOUR", "MAX_UPDATES_PER_HOUR", "MAX_CONNECTIONS_PER_HOUR");

    private AccountReader() {}

    /**
     * An account of the engine.
     *
     * @param user the user name, or an empty string for an anonymous account, which matches every name
     * @param host the client address or pattern that the account matches
     * @param method the authentication method; if the account has several, the one that requires a password
     * @param passwordHash the password hash that the engine stores, or empty for an empty password
     * @param locked whether logins are disabled, as for a role on MySQL
     */
    public record Account(
            String user, String host, String method, Bytes passwordHash, boolean locked, AccountLimits limits) {
        /** Creates an account without resource limits. */
        public Account(String user, String host, String method, Bytes passwordHash, boolean locked) {
            this(user, host, method, passwordHash, locked, AccountLimits.NONE);
        }

        private Account limitedBy(AccountLimits further) {
            return new Account(user, host, method, passwordHash, locked, limits.and(further));
        }
    }

    /** Returns the accounts that can match a client named {@code user}: those with that name and the anonymous ones. */
    public static List<Account> find(Connection connection, String user) throws SQLException {
        return find(connection, user, readNames(connection));
    }

    /** Works like {@link #find(Connection, String)}, but considers only the accounts in {@code names}. */
    public static List<Account> find(Connection connection, String user, Names names) throws SQLException {
        List<Account> found = new ArrayList<>();
        for (String name : user.isEmpty() ? List.of("") : List.of(user, "")) {
            for (String host : names.hostsOf(name)) {
                readAccount(connection, name, host).ifPresent(found::add);
            }
        }
        boolean blocks = Jdbc.query(connection, row -> row.getBoolean(1), BLOCKS_ALL_ACCOUNTS)
                .contains(true);
        found.replaceAll(account -> blocks ? account.limitedBy(AccountLimits.PASSWORD_ERRORS) : account);
        return found;
    }

    /** Returns whether any account matches {@code predicate}. */
    public static boolean anyMatch(Connection connection, Predicate<Account> predicate) throws SQLException {
        for (var user : readNames(connection).hostsByUser().entrySet()) {
            for (String host : user.getValue()) {
                if (readAccount(connection, user.getKey(), host)
                        .filter(predicate)
                        .isPresent()) {
                    return true;
                }
            }
        }
        return false;
    }

    /** The names of all accounts at one moment. */
    public record Names(Map<String, List<String>> hostsByUser) {
        public List<String> hostsOf(String user) {
            return hostsByUser.getOrDefault(user, List.of());
        }
    }

    /** Lists the accounts. The engine lists all of them for any query, even one that selects a single user. */
    public static Names readNames(Connection connection) throws SQLException {
        Map<String, List<String>> hostsByUser = new LinkedHashMap<>();
        try (Statement query = connection.createStatement()) {
            query.setQueryTimeout(QUERY_TIMEOUT_SECONDS);
            try (ResultSet rows = query.executeQuery(GRANTEES)) {
                while (rows.next()) {
                    String grantee = rows.getString(1);
                    int separator = grantee.lastIndexOf("'@'"); // Names are quoted, but not escaped.
                    if (separator > 0) { // A grantee without a host is a role.
                        hostsByUser
                                .computeIfAbsent(grantee.substring(1, separator), _ -> new ArrayList<>(1))
                                .add(grantee.substring(separator + 3, grantee.length() - 1));
                    }
                }
            }
        }
        return new Names(hostsByUser);
    }

    private static Optional<Account> readAccount(Connection connection, String user, String host) throws SQLException {
        try (Statement query = connection.createStatement()) {
            query.setQueryTimeout(QUERY_TIMEOUT_SECONDS);
            try (ResultSet rows =
                    query.executeQuery("SHOW CREATE USER " + Quoting.string(user) + "@" + Quoting.string(host))) {
                return rows.next() ? Optional.of(parse(user, host, rows.getString(1))) : Optional.empty();
            }
        } catch (SQLException e) {
            if (isUnknownAccount(e)) {
                return Optional.empty(); // The account has just been dropped.
            }
            throw e;
        }
    }

    /**
     * Parses {@code CREATE USER name IDENTIFIED …}. MariaDB writes {@code BY PASSWORD 'hash'} or {@code VIA method
     * USING 'hash' OR method …}. MySQL writes {@code WITH 'method' AS 0xhash}.
     */
    static Account parse(String user, String host, String createUser) {
        SqlTokens tokens = new SqlTokens(createUser, true);
        String method = "";
        Bytes passwordHash = Bytes.EMPTY;
        boolean identified = false;
        boolean locked = false;
        AccountLimits limits = AccountLimits.NONE;
        while (tokens.advance() != SqlTokens.Kind.END) {
            if (HOURLY_LIMITS.stream().anyMatch(tokens::is)) { // The engines omit a limit that is zero.
                limits = AccountLimits.HOURLY;
            } else if (tokens.is("MAX_STATEMENT_TIME")) {
                limits = limits.and(AccountLimits.STATEMENT_TIME);
            } else if (tokens.is("FAILED_LOGIN_ATTEMPTS")) {
                limits = limits.and(AccountLimits.PASSWORD_ERRORS);
            } else if (tokens.is("IDENTIFIED")) {
                identified = true;
                tokens.advance(); // BY, VIA or WITH
                boolean passwordOnly = tokens.is("BY");
                tokens.advance(); // PASSWORD, or the method
                method = passwordOnly ? NativePassword.NAME : tokens.text();
            } else if (identified && tokens.is("OR") && !isSupportedMethod(method)) {
                tokens.advance();
                method = tokens.text();
                passwordHash = Bytes.EMPTY;
            } else if (tokens.is("OR")) {
                identified = false; // The rest describes other methods.
            } else if (identified && passwordHash.isEmpty() && tokens.kind() == SqlTokens.Kind.STRING) {
                passwordHash = Bytes.of(tokens.text().getBytes(StandardCharsets.ISO_8859_1));
            } else if (identified && passwordHash.isEmpty() && tokens.kind() == SqlTokens.Kind.WORD) {
                passwordHash = parseHex(tokens.text());
            } else if (tokens.is("ACCOUNT")) {
                tokens.advance();
                locked = tokens.is("LOCK");
            }
            identified &= !tokens.is("REQUIRE");
        }
        return new Account(user, host, method.isEmpty() ? NativePassword.NAME : method, passwordHash, locked, limits);
    }

    /** Returns whether {@code error} reports an unknown account. */
    static boolean isUnknownAccount(SQLException error) {
        return EngineErrors.UNKNOWN_ACCOUNT.contains(error.getErrorCode());
    }

    private static boolean isSupportedMethod(String method) {
        return method.equals(NativePassword.NAME) || method.equals(CachingSha2Password.NAME);
    }

    private static Bytes parseHex(String word) {
        return word.startsWith("0x") ? Bytes.hex(word.substring(2)) : Bytes.EMPTY;
    }
}

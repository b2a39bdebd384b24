package io.shareddb.engine.mysql.admin;

import io.shareddb.engine.mysql.sql.SqlTokens;
import io.shareddb.protocol.auth.CachingSha2Password;
import io.shareddb.protocol.auth.NativePassword;
import io.shareddb.protocol.wire.Bytes;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Reads accounts from the engine's memory, by which the engine judges logins. The grant tables may say something else:
 * a direct change of them, or a dump that was loaded, counts after {@code FLUSH PRIVILEGES}. Stateless.
 */
public final class AccountReader {
    /** What engines say of an account that is not there, to one statement or another. */
    private static final Set<Integer> UNKNOWN = Set.of(1133, 1141, 1396);

    private static final int QUERY_SECONDS = 5;
    private static final String GRANTEES = "SELECT DISTINCT GRANTEE FROM information_schema.USER_PRIVILEGES";

    private AccountReader() {}

    /**
     * One account.
     *
     * @param user empty for one that is for every name
     * @param host whom it is for: an address or a pattern
     * @param method how its password is checked; of several the one that needs a password
     * @param stored what the engine keeps of the password; empty for the empty password
     * @param locked nobody can log in as it, a role on MySQL for example
     */
    public record Account(String user, String host, String method, Bytes stored, boolean locked) {}

    /** Those that a client that calls itself {@code user} may be given: of that name, and without a name. */
    public static List<Account> find(Connection connection, String user) throws SQLException {
        String sql = GRANTEES + " WHERE GRANTEE LIKE '''''@%' OR LEFT(GRANTEE, ?) = ?";
        String start = "'" + user + "'@'";
        try (PreparedStatement query = connection.prepareStatement(sql)) {
            query.setQueryTimeout(QUERY_SECONDS);
            query.setInt(1, start.codePointCount(0, start.length()));
            query.setString(2, start);
            List<Account> found = new ArrayList<>();
            for (Name name : names(query)) {
                if (name.user().isEmpty() || name.user().equals(user)) { // the comparison ignored letter case
                    describe(connection, name.user(), name.host()).ifPresent(found::add);
                }
            }
            return found;
        }
    }

    /** Whether one of all accounts is {@code wanted}. */
    public static boolean any(Connection connection, Predicate<Account> wanted) throws SQLException {
        try (PreparedStatement query = connection.prepareStatement(GRANTEES)) {
            query.setQueryTimeout(QUERY_SECONDS);
            for (Name name : names(query)) {
                if (describe(connection, name.user(), name.host())
                        .filter(wanted)
                        .isPresent()) {
                    return true;
                }
            }
            return false;
        }
    }

    private record Name(String user, String host) {}

    private static List<Name> names(PreparedStatement query) throws SQLException {
        List<Name> names = new ArrayList<>();
        try (ResultSet rows = query.executeQuery()) {
            while (rows.next()) {
                String grantee = rows.getString(1);
                int at = grantee.lastIndexOf("'@'"); // names are quoted, but not escaped
                if (at > 0) { // else a role
                    names.add(new Name(grantee.substring(1, at), grantee.substring(at + 3, grantee.length() - 1)));
                }
            }
        }
        return names;
    }

    private static Optional<Account> describe(Connection connection, String user, String host) throws SQLException {
        try (Statement query = connection.createStatement()) {
            query.setQueryTimeout(QUERY_SECONDS);
            try (ResultSet rows =
                    query.executeQuery("SHOW CREATE USER " + Quoting.string(user) + "@" + Quoting.string(host))) {
                return rows.next() ? Optional.of(parse(user, host, rows.getString(1))) : Optional.empty();
            }
        } catch (SQLException e) {
            if (isUnknownAccount(e)) {
                return Optional.empty(); // dropped at this moment
            }
            throw e;
        }
    }

    /**
     * Reads {@code CREATE USER name IDENTIFIED …}. MariaDB writes {@code BY PASSWORD 'hash'}, or
     * {@code VIA method USING 'hash' OR method …}; MySQL writes {@code WITH 'method' AS 0xhash}.
     */
    static Account parse(String user, String host, String createUser) {
        SqlTokens tokens = new SqlTokens(createUser, true);
        String method = "";
        Bytes stored = Bytes.EMPTY;
        boolean identified = false;
        boolean locked = false;
        while (tokens.advance() != SqlTokens.Kind.END) {
            if (tokens.is("IDENTIFIED")) {
                identified = true;
                tokens.advance(); // BY, VIA or WITH
                boolean passwordOnly = tokens.is("BY");
                tokens.advance(); // PASSWORD, or the method
                method = passwordOnly ? NativePassword.NAME : tokens.text();
            } else if (identified && tokens.is("OR") && !checkable(method)) {
                tokens.advance();
                method = tokens.text();
                stored = Bytes.EMPTY;
            } else if (tokens.is("OR")) {
                identified = false; // the rest is about other methods
            } else if (identified && stored.isEmpty() && tokens.kind() == SqlTokens.Kind.STRING) {
                stored = Bytes.of(tokens.text().getBytes(StandardCharsets.ISO_8859_1));
            } else if (identified && stored.isEmpty() && tokens.kind() == SqlTokens.Kind.WORD) {
                stored = hex(tokens.text());
            } else if (tokens.is("ACCOUNT")) {
                tokens.advance();
                locked = tokens.is("LOCK");
            }
            identified &= !tokens.is("REQUIRE");
        }
        return new Account(user, host, method.isEmpty() ? NativePassword.NAME : method, stored, locked);
    }

    /** Whether {@code error} says that an account is not there. */
    static boolean isUnknownAccount(SQLException error) {
        return UNKNOWN.contains(error.getErrorCode());
    }

    private static boolean checkable(String method) {
        return method.equals(NativePassword.NAME) || method.equals(CachingSha2Password.NAME);
    }

    private static Bytes hex(String word) {
        return word.startsWith("0x") ? Bytes.hex(word.substring(2)) : Bytes.EMPTY;
    }
}

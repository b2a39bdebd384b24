package io.shareddb.engine.mysql.dump;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.mysql.client.AdminSession;
import io.shareddb.engine.mysql.flavor.EngineAccess;
import io.shareddb.engine.mysql.sql.Quoting;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import javax.sql.DataSource;

/**
 * The name of an account.
 *
 * @param host the host part; empty for a MariaDB role
 */
public record Account(String user, String host) {
    private static final String NAME_REGEX = "(?:`((?:[^`]|``){0,300})`|\"([^\"]*)\"|'([^']*)'|([\\w.$]+))";
    private static final Pattern DEFINER =
            Pattern.compile("(?i)^[^`'\"]*?\\bDEFINER\\s*=\\s*(?!CURRENT_)" + NAME_REGEX + "(?:@" + NAME_REGEX + ")?");
    private static final Pattern INVALID_HASH =
            Pattern.compile("(?:IDENTIFIED BY PASSWORD|_password USING) '(?!\\*\\p{XDigit}{40}'|\\w*'[^']*$)");
    private static final int QUOTING_STYLES = 4;

    /** Lists all accounts and roles of an engine, roles first. */
    public static List<Account> listAll(DataSource engine) {
        try (AdminSession session = AdminSession.open(engine)) {
            return session.rows("SELECT user AS u, host AS h FROM mysql.user ORDER BY h, u").stream()
                    .map(row -> new Account(AdminSession.text(row, "u"), AdminSession.text(row, "h")))
                    .toList();
        }
    }

    /** Returns the account in the {@code DEFINER} clause of a statement, if there is one. */
    public static Optional<Account> definerOf(String sql) {
        Matcher clause = DEFINER.matcher(sql);
        return clause.find()
                ? Optional.of(new Account(name(clause, 1), name(clause, 1 + QUOTING_STYLES)))
                : Optional.empty();
    }

    /**
     * Returns a row of {@code SHOW CREATE USER} or {@code SHOW GRANTS} if it is safe to execute. MariaDB lets an
     * account store any text as its password hash, and older versions print that text unescaped.
     */
    public static String checkHash(String sql) {
        Matcher hash = INVALID_HASH.matcher(sql);
        if (hash.find()) {
            throw new EngineException("the password hash is invalid in: " + sql.substring(0, hash.start()));
        }
        return sql;
    }

    private static String name(Matcher clause, int firstGroup) {
        return IntStream.range(firstGroup, firstGroup + QUOTING_STYLES)
                .mapToObj(clause::group)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse("")
                .replace("``", "`");
    }

    /** Returns whether the account belongs to the engine or to the operator. */
    public boolean isInternal() {
        return EngineAccess.NODE_USERS.contains(user)
                || user.startsWith("mysql.")
                || user.equals("mariadb.sys")
                || equals(new Account("PUBLIC", ""));
    }

    /**
     * Returns whether an engine with {@code accounts} finds an account for this definer. It matches the host as it does
     * for a client.
     */
    public boolean isDefinerAmong(List<Account> accounts) {
        return accounts.stream()
                .anyMatch(account -> account.equals(this)
                        || (account.user.equals(user) && !host.isEmpty() && account.matchesHost(host)));
    }

    private boolean matchesHost(String name) {
        StringBuilder regex = new StringBuilder();
        for (int i = 0; i < host.length(); i++) {
            char c = host.charAt(i);
            regex.append(
                    switch (c) {
                        case '%' -> ".*";
                        case '_' -> ".";
                        default -> Pattern.quote(String.valueOf(c));
                    });
        }
        return Pattern.compile(regex.toString(), Pattern.CASE_INSENSITIVE)
                .matcher(name)
                .matches();
    }

    public String quoted() {
        return Quoting.identifier(user) + (host.isEmpty() ? "" : "@" + Quoting.identifier(host));
    }
}

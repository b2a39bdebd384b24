package io.shareddb.engine.mysql.author;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.mysql.client.AdminSession;
import io.shareddb.engine.mysql.client.BulkConnection;
import io.shareddb.engine.mysql.dump.Account;
import io.shareddb.engine.mysql.sql.Quoting;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The privileges of an author. The engine shows neither the host part of a session's account nor its active roles, so
 * these are the privileges of all accounts with one user name, and of all roles that they can activate.
 *
 * @param grants the grants, of which MySQL's partial revokes come last
 */
record Privileges(List<Grant> grants) {
    /** A query whose result is 1 if the name of a database in a grant is a pattern. */
    static final String HAS_PATTERNS = "SELECT 1 /*!80016 - @@partial_revokes */";

    static final Privileges UNLIMITED = new Privileges(List.of(Grant.on("", Grant.ALL)));

    /** Suffices for any view, but lets none of its functions write. */
    static final Privileges TO_CREATE_VIEWS =
            new Privileges(List.of(Grant.on("", "SELECT", "EXECUTE", "SHOW VIEW", "CREATE VIEW", "DROP")));

    private static final Set<String> ADMINISTRATION = Set.of(Grant.ALL, "SUPER");

    /** Selects the roles that every account has. */
    private static final String COMMON_ROLES = "SELECT user, host FROM mysql.user"
            + " WHERE /*M! user='PUBLIC' AND host='' */"
            + " /*!80000 LOCATE(user, @@mandatory_roles) AND FIND_IN_SET(CONCAT(user, '@', host), REGEXP_REPLACE("
            + "REGEXP_REPLACE(@@mandatory_roles, '[`''\" ]', ''), '(^|,)([^@,]+)(?=,|$)', '$1$2@%')) */";

    Privileges {
        grants = List.copyOf(grants);
    }

    /** Returns all privileges on one database. */
    static Privileges onDatabase(String name, AdminSession session) {
        return onDatabase(name, session.value(HAS_PATTERNS).equals("1"));
    }

    /** Returns all privileges on one database, given the result of {@link #HAS_PATTERNS}. */
    static Privileges onDatabase(String name, boolean patterns) {
        String pattern = patterns ? name.replaceAll("[\\\\_%]", "\\\\$0") : name;
        return new Privileges(List.of(Grant.on(pattern, Grant.ALL)));
    }

    /** Returns the global privileges with which an account can name any definer. */
    static String toNameDefiners(BulkConnection connection) throws IOException {
        String query = "SELECT COALESCE(/*M! 'SET USER', */ /*!80200 'SET_ANY_DEFINER, ALLOW_NONEXISTENT_DEFINER', */"
                + " 'SET_USER_ID')";
        return String.valueOf(connection.rows(query).getFirst().getFirst());
    }

    /** Reads the privileges of a user name. Returns empty if no account or role has that name. */
    static Optional<Privileges> of(String user, AdminSession session) {
        Deque<String> pending = new ArrayDeque<>(
                accounts("SELECT user, host FROM mysql.user WHERE user=" + Quoting.string(user), session));
        if (pending.isEmpty()) {
            return Optional.empty();
        }
        pending.addAll(accounts(COMMON_ROLES, session));
        Map<String, List<Grant>> byGrantee = new LinkedHashMap<>();
        while (!pending.isEmpty()) {
            String grantee = pending.remove();
            List<Grant> own = new ArrayList<>();
            if (byGrantee.putIfAbsent(grantee, own) == null) {
                showGrants(grantee, session).forEach(line -> GrantLine.read(line, own::add, pending::add));
            }
        }
        return Optional.of(union(byGrantee.values()));
    }

    /**
     * Combines the grants of several accounts. An engine uses only an account's most specific grant for a database, so
     * each such grant is extended by the wider grants of the other accounts.
     */
    static Privileges union(Collection<List<Grant>> accounts) {
        List<Grant> grants = new ArrayList<>();
        for (List<Grant> own : accounts) {
            grants.addAll(own);
            List<Grant> others = accounts.stream()
                    .filter(other -> !other.equals(own))
                    .flatMap(List::stream)
                    .filter(Grant::isOnDatabases)
                    .toList();
            for (Grant narrow : own.stream().filter(Grant::isOnDatabases).toList()) {
                others.stream()
                        .filter(wide -> wide.covers(narrow.database().replaceAll("\\\\(.)", "$1")))
                        .forEach(wide -> grants.add(narrow.with(wide.privileges())));
            }
        }
        grants.sort(Comparator.comparing(Grant::revoke));
        return new Privileges(grants);
    }

    private static List<String> accounts(String query, AdminSession session) {
        return session.values(query).stream()
                .map(row -> new Account(String.valueOf(row.get(0)), String.valueOf(row.get(1))))
                .map(account -> account.equals(new Account("PUBLIC", "")) ? "PUBLIC" : account.quoted())
                .toList();
    }

    /** The engines label the result as Latin-1, although it is UTF-8. */
    private static List<String> showGrants(String grantee, AdminSession session) {
        List<String> lines = new ArrayList<>();
        try (Statement statement = session.createStatement();
                ResultSet result = statement.executeQuery("SHOW GRANTS FOR " + grantee)) {
            while (result.next()) {
                lines.add(new String(result.getBytes(1), StandardCharsets.UTF_8));
            }
        } catch (SQLException e) {
            throw new EngineException("cannot read the privileges of " + grantee + ": " + e.getMessage(), e);
        }
        return lines;
    }

    /** Reads the result of {@link #toLines}. Returns empty if there are no lines. */
    static Optional<Privileges> ofLines(List<String> lines) {
        List<Grant> grants = new ArrayList<>();
        lines.forEach(line -> GrantLine.read(line, grants::add, _ -> {}));
        return lines.isEmpty() ? Optional.empty() : Optional.of(new Privileges(grants));
    }

    /** Returns these privileges in the syntax of {@code SHOW GRANTS}, without roles and passwords. */
    List<String> toLines() {
        return (isAdministrator() ? UNLIMITED : this)
                .grants().stream().map(grant -> grant.toSql("a")).distinct().toList();
    }

    /** Returns whether these privileges already give access to everything. */
    boolean isAdministrator() {
        return grants.stream().noneMatch(Grant::revoke)
                && grants.stream().anyMatch(grant -> grant.database().isEmpty() && grant.hasAny(ADMINISTRATION));
    }

    /** Returns whether a copy of these privileges stays exact while objects come and go, and blocks no setting. */
    boolean isIndependentOfObjects() {
        return isAdministrator()
                || grants.stream()
                        .allMatch(grant -> !grant.revoke() && grant.target().endsWith(".*"));
    }

    /** Returns true only if every routine of a database may be called, whichever grant the engine selects. */
    boolean mayExecuteAllIn(String database) {
        List<Grant> matching = grants.stream()
                .filter(grant -> !grant.database().isEmpty() && grant.covers(database))
                .toList();
        return isAdministrator()
                || (matching.stream().anyMatch(grant -> grant.database().equals(database))
                        && matching.stream()
                                .allMatch(
                                        grant -> grant.isOnDatabases() && grant.hasAny(Set.of("EXECUTE", Grant.ALL))));
    }

    /** Returns whether one of {@code names} is granted on a database, or on an object in it. */
    boolean hasAny(Set<String> names, String database) {
        List<Grant> matching = grants.stream()
                .filter(grant -> grant.covers(database))
                .filter(grant -> grant.hasAny(names) || grant.hasAny(Set.of(Grant.ALL)))
                .toList();
        return !matching.isEmpty() && matching.stream().noneMatch(Grant::revoke);
    }
}

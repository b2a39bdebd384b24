package io.shareddb.engine.mysql.migration;

import io.shareddb.engine.EngineException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Copies the accounts and roles of the source, with their passwords and privileges. Stateless. */
final class AccountCopy {
    /** The accounts of the engine, of its packages and of hosting providers. */
    private static final String SYSTEM = "^(mysql|mysql[.].*|mariadb[.]sys|debian-sys-maint|rds.*|azure_.*|cloudsql.*"
            + "|shareddb_.*|healthcheck|root|PUBLIC)?$";

    private AccountCopy() {}

    /** Copies what it can, and reports each statement that the source or the cluster refuses. */
    static void run(Source source, Target target, Consumer<String> warnings) throws IOException {
        String query = source.isMariaDb()
                ? "SELECT CONCAT(QUOTE(user), IF(is_role = 'Y', '', CONCAT('@', QUOTE(host))))"
                : "SELECT CONCAT(QUOTE(user), '@', QUOTE(host))";
        try {
            if (!source.isMariaDb()) {
                source.rows("SET print_identified_with_as_hex=ON");
            }
            List<String> accounts =
                    new ArrayList<>(source.column(query + " FROM mysql.user WHERE user NOT REGEXP '" + SYSTEM + "'"));
            accounts.remove(target.value("SELECT CONCAT(QUOTE(SUBSTRING_INDEX(CURRENT_USER(), '@', 1)), '@',"
                    + " QUOTE(SUBSTRING_INDEX(CURRENT_USER(), '@', -1)))"));
            Map<String, List<String>> grants = new LinkedHashMap<>();
            for (String account : accounts) { // A role must exist before its grants, and before its members' defaults.
                boolean role = !account.contains("'@'");
                List<String> statements = new ArrayList<>(source.column("SHOW GRANTS FOR " + account));
                if (!role) {
                    statements.add(source.value("SHOW CREATE USER " + account).replaceFirst("CREATE", "ALTER"));
                }
                target.execute(
                        role
                                ? "CREATE ROLE IF NOT EXISTS " + account
                                : "CREATE USER IF NOT EXISTS " + account + " ACCOUNT LOCK");
                grants.put(account, statements);
            }
            for (Map.Entry<String, List<String>> account : grants.entrySet()) {
                for (String statement : account.getValue()) {
                    apply(target, statement, account.getKey(), warnings);
                }
            }
        } catch (EngineException e) {
            warnings.accept("Warning: create the accounts yourself, because they cannot be copied: " + e.getMessage());
        }
    }

    private static void apply(Target target, String statement, String account, Consumer<String> warnings)
            throws IOException {
        try {
            boolean unlocks = statement.startsWith("ALTER") && !statement.contains(" ACCOUNT ");
            target.execute(
                    statement.startsWith("ALTER") ? statement.replaceFirst(" DEFAULT ROLE \\S+", "") : statement);
            Matcher roles = Pattern.compile("^ALTER .* DEFAULT ROLE (\\S+)").matcher(statement);
            if (roles.find()) {
                target.execute("SET DEFAULT ROLE " + roles.group(1) + " TO " + account);
            }
            if (unlocks) {
                target.execute("ALTER USER " + account + " ACCOUNT UNLOCK");
            }
        } catch (EngineException e) {
            warnings.accept("Warning: check the account " + account + ": " + e.getMessage());
        }
    }
}

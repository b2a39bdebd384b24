package io.shareddb.engine.mysql.migration;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.mysql.client.EngineErrors;
import io.shareddb.engine.mysql.dump.Account;
import io.shareddb.engine.mysql.dump.Schema;
import io.shareddb.engine.mysql.dump.SchemaObject;
import io.shareddb.engine.mysql.sql.Quoting;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Keeps the cluster's accounts and roles equal to those of the source, as both engines print them. Not thread-safe. */
final class AccountCopy {
    /** The users of the engine, of its packages and of hosting providers. */
    private static final Pattern SYSTEM =
            Pattern.compile("|mysql|mysql[.].*|mariadb[.]sys|debian-sys-maint|healthcheck|root|shareddb_.*"
                    + "|rds(admin|proxyadmin|repladmin.*|_.*_role)|azure_superuser|cloudsql.*");

    private static final Account PUBLIC = new Account("PUBLIC", "");
    private static final Pattern DEFAULT_ROLES = Pattern.compile(" DEFAULT ROLE ((?:`[^`]*`|[@,])++)");
    private static final Pattern COLUMNS = Pattern.compile("(?:`[^`]*+`)++(?:, (?:`[^`]*+`)++)*+");

    private final Source source;
    private final Target target;
    private final List<Account> all;
    private final List<Account> accounts;
    private final Map<Account, String> problems = new LinkedHashMap<>();

    AccountCopy(Source source, Target target, Set<String> skippedUsers) throws IOException {
        this.source = source;
        this.target = target;
        String own = target.value("SELECT CURRENT_USER()");
        all = list(source, "mysql.user");
        accounts = all.stream()
                .filter(account -> !own.equals(account.user() + "@" + account.host()))
                .filter(account -> !SYSTEM.matcher(account.user()).matches() && !skippedUsers.contains(account.user()))
                .toList();
    }

    private static List<Account> list(Server server, String table) throws IOException {
        return server.rows("SELECT user, host FROM " + table).stream()
                .map(row -> new Account(String.valueOf(row.get(0)), String.valueOf(row.get(1))))
                .toList();
    }

    List<String> skipped() {
        return all.stream()
                .filter(account -> !accounts.contains(account))
                .map(Account::quoted)
                .toList();
    }

    /** Describes the accounts that could not log in to a cluster, and the definers that it would lack or add. */
    List<String> findObstacles(Schema schema) throws IOException {
        flag("plugin NOT IN ('', 'mysql_native_password', 'caching_sha2_password')", "has an unsupported plugin");
        flag("ssl_type = 'X509' OR x509_issuer <> '' OR x509_subject <> ''", "requires a client certificate");
        flag("host <> 'localhost' AND host NOT LIKE '%:%' AND host RLIKE '[a-z]'", "has a host name, not an address");
        if (!source.isMariaDb()) {
            flag("user_attributes -> '$.additional_password' IS NOT NULL", "has a secondary password");
        }
        List<String> found = new ArrayList<>(describeProblems());
        List<Account> future = new ArrayList<>(list(target, "mysql.user WHERE x509_subject = ''"));
        future.addAll(accounts);
        List<Account> administrators = list(source, "mysql.user WHERE grant_priv = 'Y' AND create_user_priv = 'Y'");
        for (SchemaObject object : schema.objects()) {
            Account.definerOf(object.sql())
                    .filter(definer -> definer.isDefinerAmong(all)
                            && definer.isDefinerAmong(future)
                            && !definer.isDefinerAmong(accounts)
                            && !definer.isDefinerAmong(administrators))
                    .ifPresent(
                            definer -> found.add("the " + object.label() + " would get the rights of the cluster's own "
                                    + definer.quoted() + "; change the definer"));
            Account.definerOf(object.sql())
                    .filter(definer -> definer.isDefinerAmong(all) != definer.isDefinerAmong(future))
                    .ifPresent(definer ->
                            found.add("only one server would have " + definer.quoted() + ", the definer of the "
                                    + object.label() + "; create that account, or change the definer"));
        }
        return found;
    }

    private void flag(String condition, String problem) throws IOException {
        for (Account account : list(source, "mysql.user WHERE " + condition)) {
            if (accounts.contains(account)
                    && !describe(source, account).toString().contains(" ACCOUNT LOCK")) {
                problems.put(account, problem);
            }
        }
    }

    private List<String> describeProblems() {
        return problems.entrySet().stream()
                .map(problem -> "the account " + problem.getKey().quoted() + " " + problem.getValue()
                        + "; change it, or pass --skip-user " + problem.getKey().user())
                .toList();
    }

    /** Replaces each account that differs. Drops and describes those that the cluster cannot reproduce. */
    List<String> copy() throws IOException {
        target.dropPlaceholders(); // Their programs can read everything.
        for (Account account : list(target, Target.ACCOUNTS)) {
            if (!accounts.contains(account)) {
                drop(account);
                target.execute("DELETE FROM " + Target.ACCOUNTS + " WHERE (user, host) = " + literal(account));
            }
        }
        Map<Account, List<String>> wanted = new LinkedHashMap<>();
        for (Account account : accounts) { // A role must exist before its grants, and before its members' defaults.
            List<String> statements = describe(source, account);
            wanted.put(account, statements);
            if (!statements.isEmpty() && !statements.equals(describe(target, account))) {
                target.execute("REPLACE INTO " + Target.ACCOUNTS + " VALUES " + literal(account));
                drop(account);
                if (!account.equals(PUBLIC)) {
                    apply(account, DEFAULT_ROLES.matcher(statements.get(0)).replaceFirst(""));
                }
            }
        }
        for (Map.Entry<Account, List<String>> entry : wanted.entrySet()) {
            if (!entry.getValue().isEmpty() && !entry.getValue().equals(describe(target, entry.getKey()))) {
                grant(entry.getKey(), entry.getValue());
            }
        }
        for (Map.Entry<Account, List<String>> entry : wanted.entrySet()) {
            Set<String> actual = rights(describe(target, entry.getKey()));
            if (!actual.equals(rights(entry.getValue()))) {
                problems.putIfAbsent(entry.getKey(), "would have other rights: " + actual);
            }
        }
        for (Account account : problems.keySet()) {
            drop(account);
        }
        target.execute("COMMIT");
        return describeProblems();
    }

    private static String literal(Account account) {
        return "(" + Quoting.string(account.user()) + ", " + Quoting.string(account.host()) + ")";
    }

    private boolean isRole(Account account) {
        return source.isMariaDb() && account.host().isEmpty();
    }

    /** Returns the statement that creates an account and then its grants, or nothing if it does not exist. */
    private List<String> describe(Server server, Account account) throws IOException {
        try {
            String name = account.quoted();
            List<String> statements = new ArrayList<>(
                    isRole(account) ? List.of("CREATE ROLE " + name) : server.column("SHOW CREATE USER " + name));
            statements.addAll(server.column("SHOW GRANTS FOR " + name));
            return Collections.unmodifiableList(statements);
        } catch (EngineException e) {
            if (EngineErrors.UNKNOWN_ACCOUNT.contains(EngineErrors.code(e))) {
                return List.of();
            }
            throw e;
        }
    }

    /** Returns the grants without password hashes. Engines print grants and their columns in any order. */
    private static Set<String> rights(List<String> statements) {
        return statements.stream()
                .skip(1)
                .map(grant -> grant.replaceAll("(PASSWORD|USING) '[*]\\w+'", "$1"))
                .map(grant -> COLUMNS.matcher(grant)
                        .replaceAll(names -> Matcher.quoteReplacement(String.join(
                                ", ", new TreeSet<>(List.of(names.group().split(", ")))))))
                .collect(Collectors.toSet());
    }

    private void grant(Account account, List<String> statements) throws IOException {
        for (String statement : statements.subList(1, statements.size())) {
            apply(account, statement);
        }
        Matcher roles = DEFAULT_ROLES.matcher(statements.get(0));
        if (roles.find()) {
            apply(account, "ALTER USER " + account.quoted() + roles.group());
        } else if (source.isMariaDb() && !isRole(account)) { // A grant renews an expired password.
            apply(account, statements.get(0).replaceFirst("CREATE", "ALTER"));
        }
    }

    private void drop(Account account) throws IOException {
        if (!account.equals(PUBLIC)) {
            target.execute((isRole(account) ? "DROP ROLE" : "DROP USER") + " IF EXISTS " + account.quoted());
        } else if (describe(target, PUBLIC).size() > 1) {
            target.execute("REVOKE ALL PRIVILEGES, GRANT OPTION FROM PUBLIC");
        }
    }

    private void apply(Account account, String statement) throws IOException {
        try {
            if (!problems.containsKey(account)) { // A grant would create a missing account without a password.
                target.define(Account.checkHash(statement).getBytes(StandardCharsets.UTF_8));
            }
        } catch (EngineException e) {
            problems.put(account, "cannot be copied: " + e.getMessage());
        }
    }
}

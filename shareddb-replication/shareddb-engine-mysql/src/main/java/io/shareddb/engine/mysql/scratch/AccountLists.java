package io.shareddb.engine.mysql.scratch;

import io.shareddb.engine.mysql.dump.Account;
import java.util.List;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/** Builds statements that each name many accounts, because every account statement has a high fixed cost. Stateless. */
final class AccountLists {
    private static final int MAX_ACCOUNTS = 100;

    private AccountLists() {}

    /** Returns statements that start with {@code prefix}, and together name all accounts. */
    static List<String> statements(String prefix, List<Account> accounts) {
        return statements(prefix, accounts.stream(), "").toList();
    }

    static List<String> createLocked(List<Account> accounts) {
        // By default the operator would get the role, and its guard would then replace the account in use.
        String admin = " /*M! WITH ADMIN 'mariadb.sys'@localhost */";
        return Stream.concat(
                        statements("CREATE ROLE IF NOT EXISTS ", roles(accounts), admin),
                        statements("CREATE USER IF NOT EXISTS ", users(accounts), " ACCOUNT LOCK"))
                .toList();
    }

    static List<String> drop(List<Account> accounts) {
        return Stream.concat(
                        statements("DROP ROLE ", roles(accounts), ""), statements("DROP USER ", users(accounts), ""))
                .toList();
    }

    private static Stream<Account> roles(List<Account> accounts) {
        return accounts.stream().filter(account -> account.host().isEmpty());
    }

    private static Stream<Account> users(List<Account> accounts) {
        return accounts.stream().filter(account -> !account.host().isEmpty());
    }

    private static Stream<String> statements(String prefix, Stream<Account> accounts, String suffix) {
        return accounts.map(Account::quoted)
                .gather(Gatherers.windowFixed(MAX_ACCOUNTS))
                .map(names -> prefix + String.join(", ", names) + suffix);
    }
}

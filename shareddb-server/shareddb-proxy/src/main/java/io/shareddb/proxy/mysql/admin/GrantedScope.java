package io.shareddb.proxy.mysql.admin;

import io.shareddb.engine.admin.Scope;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Derives the API scope of a database account from its grants. An account that may administer the database server gets
 * the admin scope. Any other account gets the write scope, within the limits of its database privileges. Stateless.
 */
final class GrantedScope {
    /**
     * Matches a global grant. Only privilege names may precede {@code ON}, because a table or role name can imitate a
     * global grant.
     */
    private static final Pattern GLOBAL_GRANT = Pattern.compile("GRANT ([A-Z_, ]+) ON \\*\\.\\* TO .*", Pattern.DOTALL);

    private static final List<String> ADMIN_PRIVILEGES = List.of("ALL PRIVILEGES", "ALL", "SUPER");

    private GrantedScope() {}

    /**
     * Returns the scope of an account.
     *
     * @param grants the rows of {@code SHOW GRANTS}
     */
    static Scope of(List<String> grants) {
        for (String grant : grants) {
            Matcher global = GLOBAL_GRANT.matcher(grant);
            if (global.matches()
                    && List.of(global.group(1).split(", ?", -1)).stream().anyMatch(ADMIN_PRIVILEGES::contains)) {
                return Scope.ADMIN;
            }
        }
        return Scope.WRITE;
    }
}

package io.shareddb.node.admin;

import io.shareddb.api.admin.Scope;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What a database account may do with the cluster: all, if it may administer the database server, else read and, as far
 * as it may in the database, write. Stateless.
 */
final class GrantedScope {
    /** Only privileges may stand in front: the name of a table or a role can look like a global grant. */
    private static final Pattern GLOBAL = Pattern.compile("GRANT ([A-Z_, ]+) ON \\*\\.\\* TO .*", Pattern.DOTALL);

    private static final List<String> ADMINISTERS = List.of("ALL PRIVILEGES", "ALL", "SUPER");

    private GrantedScope() {}

    /** @param grants rows of {@code SHOW GRANTS} */
    static Scope of(List<String> grants) {
        for (String grant : grants) {
            Matcher global = GLOBAL.matcher(grant);
            if (global.matches()
                    && List.of(global.group(1).split(", ?", -1)).stream().anyMatch(ADMINISTERS::contains)) {
                return Scope.ADMIN;
            }
        }
        return Scope.WRITE;
    }
}

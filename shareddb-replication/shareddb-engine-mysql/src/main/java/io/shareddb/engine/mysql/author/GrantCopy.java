package io.shareddb.engine.mysql.author;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.mysql.author.Grant.Privilege;
import io.shareddb.engine.mysql.client.BulkConnection;
import io.shareddb.engine.mysql.client.EngineErrors;
import java.io.IOException;
import java.util.List;
import java.util.Set;

/**
 * Gives an account the privileges of an author. A grant outlives its table, view or column, and the engine then
 * refuses to repeat it, although its other parts still apply.
 */
record GrantCopy(BulkConnection connection, String account) {
    private static final Privilege CREATE = new Privilege("CREATE");

    void copy(Privileges privileges) throws IOException {
        for (Grant grant : privileges.grants()) {
            if (grant.revoke()) {
                connection.execute("SET GLOBAL partial_revokes=ON"); // The engine of a replay may have it off.
                connection.execute(grant.toSql(account));
            } else if (!tryGrant(grant)) {
                copyInParts(grant, privileges);
            }
        }
    }

    /** Only a grant that includes {@code CREATE} may name a missing table. */
    private void copyInParts(Grant grant, Privileges all) throws IOException {
        boolean borrowedCreate = false;
        for (Privilege privilege : grant.privileges()) {
            if (!tryGrant(grant.with(List.of(privilege))) && privilege.column().isEmpty()) {
                borrowedCreate |= tryGrant(grant.with(List.of(privilege, CREATE)));
            }
        }
        boolean hasCreate = all.grants().stream()
                .anyMatch(other -> other.target().equals(grant.target()) && other.hasAny(Set.of("CREATE", Grant.ALL)));
        if (borrowedCreate && !hasCreate) {
            connection.execute(new Grant(true, List.of(CREATE), grant.target(), grant.database()).toSql(account));
        }
    }

    private boolean tryGrant(Grant grant) throws IOException {
        try {
            connection.execute(grant.toSql(account));
            return true;
        } catch (EngineException e) {
            if (EngineErrors.TRANSIENT.contains(EngineErrors.code(e))) {
                throw e;
            }
            return false;
        }
    }
}

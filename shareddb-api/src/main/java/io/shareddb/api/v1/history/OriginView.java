package io.shareddb.api.v1.history;

import io.shareddb.engine.mysql.origin.Origin;
import java.util.List;

/**
 * Who made a transaction.
 *
 * @param node name of the leader that took the commit
 * @param statements empty in lists, and unless they are recorded
 */
record OriginView(String account, String address, String program, String node, List<String> statements) {
    static OriginView of(Origin origin, String node) {
        return new OriginView(origin.account(), origin.address(), origin.program(), node, origin.statements());
    }
}

package io.shareddb.api.v1.history;

import io.shareddb.engine.history.origin.Origin;
import java.util.List;

/**
 * The client that made a transaction.
 *
 * @param node the name of the leader that accepted the commit
 * @param statements the transaction's statements; empty in lists, and if statements are not recorded
 */
record OriginView(String account, String address, String program, String node, List<String> statements) {
    static OriginView of(Origin origin, String node) {
        return new OriginView(origin.account(), origin.address(), origin.program(), node, origin.statements());
    }
}

package io.shareddb.api.admin.check;

import io.shareddb.cluster.role.reconcile.UnconfirmedTables;
import io.shareddb.engine.check.Checksummer;
import io.shareddb.log.history.ReadableHistory;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The components that the self-check needs from a node with data.
 *
 * @param restrictDonors receives the member ids of the nodes that may provide the snapshot for a reseed; an empty set
 *     allows any node
 */
public record CheckedEngine(
        Checksummer checksummer,
        ReadableHistory history,

        Consumer<Set<String>> restrictDonors,
        PendingDdlChecks pendingDdlChecks,
        UnconfirmedTables unconfirmedTables) {}

package io.shareddb.api.admin.check;

import io.shareddb.engine.mysql.flavor.MySqlProcess;
import io.shareddb.engine.mysql.relay.RelayGate;
import io.shareddb.log.archive.TransactionArchive;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The components that the self-check needs from a node with data.
 *
 * @param gate the gate of the node's relay
 * @param restrictDonors receives the member ids of the nodes that may provide the snapshot for a reseed; an empty set
 *     allows any node
 */
public record CheckedEngine(
        MySqlProcess process,
        TransactionArchive archive,
        RelayGate gate,
        Consumer<Set<String>> restrictDonors,
        PendingDdlChecks pendingDdlChecks) {}

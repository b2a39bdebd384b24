package io.shareddb.api.admin.check;

import io.shareddb.engine.check.Checksummer;
import io.shareddb.log.archive.TransactionArchive;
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
        TransactionArchive archive,

        Consumer<Set<String>> restrictDonors,
        PendingDdlChecks pendingDdlChecks) {}

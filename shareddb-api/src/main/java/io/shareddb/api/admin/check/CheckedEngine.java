package io.shareddb.api.admin.check;

import io.shareddb.engine.mysql.flavor.MySqlProcess;
import io.shareddb.engine.mysql.relay.RelayGate;
import io.shareddb.log.archive.TransactionArchive;
import java.util.Set;
import java.util.function.Consumer;

/**
 * What the self-check needs of a node that has data.
 *
 * @param gate of its relay
 * @param restrictDonors takes the member ids of the only nodes that a reseed may copy from; none: any node
 */
public record CheckedEngine(
        MySqlProcess process,
        TransactionArchive archive,
        RelayGate gate,
        Consumer<Set<String>> restrictDonors,
        UncheckedDefinitions unchecked) {}

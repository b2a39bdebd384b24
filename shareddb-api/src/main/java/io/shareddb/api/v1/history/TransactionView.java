package io.shareddb.api.v1.history;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.shareddb.engine.mysql.history.TableCounts;
import io.shareddb.engine.mysql.history.TransactionOverview;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A transaction in {@code GET /v1/transactions}.
 *
 * @param seq its sequence number
 * @param at when it was committed
 * @param gtid of the engine that executed it
 * @param bytes of its events
 * @param rows that it changed
 * @param tables that it changed rows of
 * @param statement what it executed as text, mostly a change of definitions; null for rows alone
 * @param complete false: the transaction is large, and the counts are of its beginning
 * @param origin who made it; null if that is not known
 * @param changes its rows; null in lists, but for the history of a row
 */
record TransactionView(
        String seq,
        String at,
        String gtid,
        long bytes,
        long rows,
        List<TableCounts> tables,
        @Nullable String statement,
        boolean complete,
        @Nullable OriginView origin,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable List<ChangeView> changes) {
    static TransactionView of(
            TransactionOverview transaction, @Nullable OriginView origin, @Nullable List<ChangeView> changes) {
        return new TransactionView(
                String.valueOf(transaction.seq()),
                Instant.ofEpochMilli(transaction.timestampMillis()).toString(),
                transaction.gtid(),
                transaction.bytes(),
                transaction.rows(),
                transaction.tables(),
                transaction.statements().isEmpty()
                        ? null
                        : String.join(
                                ";\n",
                                transaction.statements().stream()
                                        .map(TransactionOverview.LoggedStatement::text)
                                        .toList()),
                transaction.complete(),
                origin,
                changes);
    }
}

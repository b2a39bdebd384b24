package io.shareddb.engine.history.search;

import io.shareddb.engine.history.changes.TransactionOverview;
import java.util.List;

/**
 * One page of search results, newest first.
 *
 * @param before the exclusive upper bound on sequence numbers for the next page, or 0 if there are no older
 *     transactions
 * @param complete false if the search timed out before the page was full
 */
public record HistoryPage(List<TransactionOverview> transactions, long before, boolean complete) {
    public HistoryPage {
        transactions = List.copyOf(transactions);
    }
}

package io.shareddb.engine.mysql.history;

import java.util.List;

/**
 * Transactions that were found, the newest first.
 *
 * @param before where to go on: older ones than this; 0 if there are none
 * @param complete false if the time was up before enough were found
 */
public record HistoryPage(List<TransactionOverview> transactions, long before, boolean complete) {
    public HistoryPage {
        transactions = List.copyOf(transactions);
    }
}

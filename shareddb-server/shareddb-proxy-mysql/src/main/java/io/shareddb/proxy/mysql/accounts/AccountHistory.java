package io.shareddb.proxy.mysql.accounts;

/** The account changes in the transaction history. Thread-safe and non-blocking. */
@FunctionalInterface
public interface AccountHistory {
    /** Returns the sequence number of the last account change. */
    long accountsSeq();

    /** Returns whether a change after {@code seq} may have added an account that matches the name {@code user}. */
    default boolean mayHaveAdded(String user, long seq) {
        return accountsSeq() != seq;
    }
}

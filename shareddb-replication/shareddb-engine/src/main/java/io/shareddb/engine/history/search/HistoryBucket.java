package io.shareddb.engine.history.search;

/** The numbers of transactions and of changed rows in one time interval. */
public record HistoryBucket(long transactions, long inserted, long updated, long deleted) {}

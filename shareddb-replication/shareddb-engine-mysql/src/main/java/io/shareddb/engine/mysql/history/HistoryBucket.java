package io.shareddb.engine.mysql.history;

/** What happened in one part of a period: numbers of transactions and of rows. */
public record HistoryBucket(long transactions, long inserted, long updated, long deleted) {}

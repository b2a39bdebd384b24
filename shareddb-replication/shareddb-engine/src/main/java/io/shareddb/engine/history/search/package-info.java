/** Searches and indexes the transaction history. Start at {@link TransactionHistory}. */
@NullMarked
package io.shareddb.engine.history.search;

import org.jspecify.annotations.NullMarked;

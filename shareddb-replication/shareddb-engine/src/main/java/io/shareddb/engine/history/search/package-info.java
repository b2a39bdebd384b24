/** Searches and indexes the transaction history. Start at {@link TransactionHistory}. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.engine.history.search;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;

/**
 * The committed transaction history, in which each transaction has a sequence number. Start at
 * {@link TransactionArchive}.
 */
@ApiStatus.Internal
@NullMarked
package io.shareddb.log.archive;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;

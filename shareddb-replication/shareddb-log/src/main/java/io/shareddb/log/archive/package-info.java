/**
 * The committed transaction history, in which each transaction has a sequence number. Start at
 * {@link TransactionArchive}.
 */
@NullMarked
package io.shareddb.log.archive;

import org.jspecify.annotations.NullMarked;

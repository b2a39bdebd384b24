/**
 * The committed transaction history, in which each transaction has a sequence number. Start at
 * {@link ReadableHistory}.
 */
@ApiStatus.Internal
@NullMarked
package io.shareddb.log.history;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;

/**
 * The data that a node keeps alongside its log: the transaction history index and transaction origins.
 */
@ApiStatus.Internal
@NullMarked
package io.shareddb.engine.history;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;

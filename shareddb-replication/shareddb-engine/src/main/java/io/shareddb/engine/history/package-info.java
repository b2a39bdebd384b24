/**
 * The data that a node keeps alongside its log: the transaction history index, transaction origins and commit outcomes.
 */
@ApiStatus.Internal
@NullMarked
package io.shareddb.engine.history;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;

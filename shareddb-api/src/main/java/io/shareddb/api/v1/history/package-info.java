/** The endpoints for the transaction history and the change stream. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.api.v1.history;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;

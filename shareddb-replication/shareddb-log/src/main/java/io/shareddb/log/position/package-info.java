/** Engine-independent transaction identifiers and positions in the transaction history. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.log.position;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;

/**
 * Forwards commands and responses while decoding only the start of each packet. The two streams split the bytes of a
 * connection into commands and results, and pass everything that needs no inspection to their listeners unchanged.
 */
@ApiStatus.Internal
@NullMarked
package io.shareddb.protocol.relay;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;

/** Observes the SCRAM login between a client and the primary, and repeats that login on later primaries. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.proxy.mongodb.auth;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;

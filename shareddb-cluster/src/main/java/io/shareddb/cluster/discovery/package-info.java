/**
 * Finds the addresses of other nodes before their identities are known. Start at
 * {@link io.shareddb.cluster.discovery.Discovery}.
 */
@ApiStatus.Internal
@NullMarked
package io.shareddb.cluster.discovery;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;

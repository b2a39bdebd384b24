/** The types that the cluster and the proxy exchange to describe a node's role and its client sessions. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.engine.role;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;

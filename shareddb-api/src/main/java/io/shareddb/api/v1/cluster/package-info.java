/** The endpoints for nodes, operations, settings, monitoring, diagnostics and the self-check. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.api.v1.cluster;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;

/** The endpoints for nodes, operations, settings, monitoring, diagnostics and the self-check. */
@NullMarked
package io.shareddb.api.v1.cluster;

import org.jspecify.annotations.NullMarked;

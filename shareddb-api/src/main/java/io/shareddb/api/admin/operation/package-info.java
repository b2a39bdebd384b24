/**
 * Long-running operations. A request immediately returns an {@link io.shareddb.api.admin.operation.Operation}, whose
 * progress can be queried on any node.
 */
@ApiStatus.Internal
@NullMarked
package io.shareddb.api.admin.operation;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;

/**
 * Long-running operations. A request immediately returns an {@link io.shareddb.api.admin.operation.Operation}, whose
 * progress can be queried on any node.
 */
@NullMarked
package io.shareddb.api.admin.operation;

import org.jspecify.annotations.NullMarked;

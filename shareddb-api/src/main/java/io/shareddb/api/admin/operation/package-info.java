/**
 * Long work that somebody asked for: it is answered with an {@link io.shareddb.api.admin.operation.Operation} at once,
 * whose progress any node tells.
 */
@NullMarked
package io.shareddb.api.admin.operation;

import org.jspecify.annotations.NullMarked;

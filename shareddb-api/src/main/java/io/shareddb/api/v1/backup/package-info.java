/** The endpoints for backups, restores and branches. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.api.v1.backup;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;

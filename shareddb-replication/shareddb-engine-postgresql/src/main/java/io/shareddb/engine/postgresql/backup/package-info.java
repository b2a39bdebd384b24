/** Base backups, the scratch servers that recover them to a point in time, and restores. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.engine.postgresql.backup;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;

/**
 * Backups from snapshot reads, the scratch servers that replay the captured oplog on them, and restores.
 *
 * <p>All classes work on the stored collections. A view is therefore a document in {@code system.views}, and a time
 * series is such a document together with a collection {@code system.buckets.NAME}.
 */
@ApiStatus.Internal
@NullMarked
package io.shareddb.engine.mongodb.backup;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;

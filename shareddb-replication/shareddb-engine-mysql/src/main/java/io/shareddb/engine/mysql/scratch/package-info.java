/**
 * Temporary engines that hold an earlier state of the data. {@link DumpLoader} loads a dump into a
 * {@link ScratchEngine}, and {@link LogReplay} applies the transactions that follow the dump. Backup verification,
 * restores and branches all use scratch engines.
 */
@ApiStatus.Internal
@NullMarked
package io.shareddb.engine.mysql.scratch;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;

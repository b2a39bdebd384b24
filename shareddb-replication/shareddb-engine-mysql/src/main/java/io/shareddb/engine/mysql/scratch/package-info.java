/**
 * Temporary engines that hold an earlier state. A {@link ScratchEngine} gets a dump from {@link DumpLoader} and the
 * transactions after it from {@link LogReplay}. Verification, restores and branches all use one.
 */
@NullMarked
package io.shareddb.engine.mysql.scratch;

import org.jspecify.annotations.NullMarked;

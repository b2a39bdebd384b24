/** Continues transactions on another engine: replays lost ones, and places read-only ones. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.proxy.mysql.replay;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;

/** Replays a lost transaction on the next leader, and compares the answers. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.proxy.mysql.replay;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;

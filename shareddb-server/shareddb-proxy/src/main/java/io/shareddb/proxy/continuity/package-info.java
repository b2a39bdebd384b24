/**
 * The parts with which the SQL proxies hide the loss of the leader from their clients. Start at {@link
 * io.shareddb.proxy.continuity.Verdict}.
 */
@ApiStatus.Internal
@NullMarked
package io.shareddb.proxy.continuity;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;

/** Connects a cluster member's log, engine and role. Start at {@link io.shareddb.node.member.ClusterMember}. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.node.member;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;

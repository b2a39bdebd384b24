/** Connects a cluster member's log, engine and role. Start at {@link io.shareddb.node.member.ClusterMember}. */
@NullMarked
package io.shareddb.node.member;

import org.jspecify.annotations.NullMarked;

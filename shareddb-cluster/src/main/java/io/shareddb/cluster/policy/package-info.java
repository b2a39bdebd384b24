/**
 * The decisions that a member makes outside its role: when to give up the leadership, which nodes may become voters or
 * donors, and how to react to a failure of the log. Start at {@link io.shareddb.cluster.policy.MemberPolicies}.
 */
@ApiStatus.Internal
@NullMarked
package io.shareddb.cluster.policy;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;

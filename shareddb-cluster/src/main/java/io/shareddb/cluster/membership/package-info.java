/** Membership changes in a running cluster. Start at {@link io.shareddb.cluster.membership.MembershipManager}. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.cluster.membership;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;

/** Membership changes in a running cluster. Start at {@link io.shareddb.cluster.membership.MembershipManager}. */
@NullMarked
package io.shareddb.cluster.membership;

import org.jspecify.annotations.NullMarked;

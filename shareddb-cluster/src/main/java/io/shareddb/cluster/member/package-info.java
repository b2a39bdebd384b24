/**
 * The identities of the cluster and its members, and their persistent state on each node. Start at
 * {@link io.shareddb.cluster.member.LocalNode}.
 */
@ApiStatus.Internal
@NullMarked
package io.shareddb.cluster.member;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;

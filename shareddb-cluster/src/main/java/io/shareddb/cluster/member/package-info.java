/**
 * The identities of the cluster and its members, and their persistent state on each node. Start at
 * {@link io.shareddb.cluster.member.LocalNode}.
 */
@NullMarked
package io.shareddb.cluster.member;

import org.jspecify.annotations.NullMarked;

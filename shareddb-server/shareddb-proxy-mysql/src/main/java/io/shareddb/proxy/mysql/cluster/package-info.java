/** The proxy's view of the cluster: roles, the leader, the local engine and the committed transactions. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.proxy.mysql.cluster;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;

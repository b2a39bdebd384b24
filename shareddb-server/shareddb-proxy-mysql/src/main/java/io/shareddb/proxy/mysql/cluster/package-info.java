/** The proxy's view of the cluster: roles, the leader, the local engine and the committed transactions. */
@NullMarked
package io.shareddb.proxy.mysql.cluster;

import org.jspecify.annotations.NullMarked;

/**
 * What the proxy needs to know of the cluster: roles, the leader, the local engine, and which transactions are
 * committed.
 */
@NullMarked
package io.shareddb.proxy.mysql.cluster;

import org.jspecify.annotations.NullMarked;

/** Assembles the MySQL proxy and connects it to a node. Start at {@link MySqlEndpoint}. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.proxy.mysql.node;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;

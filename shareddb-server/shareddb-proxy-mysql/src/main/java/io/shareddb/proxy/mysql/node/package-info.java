/** Assembles the MySQL proxy and connects it to a node. Start at {@link MySqlEndpoint}. */
@NullMarked
package io.shareddb.proxy.mysql.node;

import org.jspecify.annotations.NullMarked;

/** Assembles a node's management API. Start at {@link io.shareddb.node.management.ManagementApi}. */
@NullMarked
package io.shareddb.node.management;

import org.jspecify.annotations.NullMarked;

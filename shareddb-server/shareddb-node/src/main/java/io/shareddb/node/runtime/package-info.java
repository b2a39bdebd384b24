/** Assembles, starts and stops a node. Start at {@link NodeRuntime}. */
@NullMarked
package io.shareddb.node.runtime;

import org.jspecify.annotations.NullMarked;

/** The layout of a node's files, and the lock that ensures that only one process uses them. */
@NullMarked
package io.shareddb.node.layout;

import org.jspecify.annotations.NullMarked;

/** Closes the parts of a node in the reverse order of their creation. */
@NullMarked
package io.shareddb.node.lifecycle;

import org.jspecify.annotations.NullMarked;

/** A node of Shared DB to run or to embed. */
@NullMarked
package io.shareddb.node;

import org.jspecify.annotations.NullMarked;

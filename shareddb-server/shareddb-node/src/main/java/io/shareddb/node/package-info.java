/** A Shared DB node, which runs standalone or embedded in an application. */
@NullMarked
package io.shareddb.node;

import org.jspecify.annotations.NullMarked;

/** Holds the modules to the direction of their dependencies. */
@NullMarked
package io.shareddb.architecture;

import org.jspecify.annotations.NullMarked;

/** Tests that enforce the direction of dependencies between modules. */
@NullMarked
package io.shareddb.architecture;

import org.jspecify.annotations.NullMarked;

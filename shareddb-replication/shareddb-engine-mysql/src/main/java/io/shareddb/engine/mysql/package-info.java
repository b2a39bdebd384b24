/** The entry points of the MariaDB and MySQL family, which assemble the parts from the subpackages. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.engine.mysql;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;

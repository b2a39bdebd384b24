/**
 * The differences between MariaDB and MySQL, as interfaces. The subpackages implement them. Start at
 * {@link io.shareddb.engine.mysql.flavor.MySqlFlavor}.
 */
@ApiStatus.Internal
@NullMarked
package io.shareddb.engine.mysql.flavor;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;

/** The MariaDB implementation of the SPI in {@link io.shareddb.engine.mysql.flavor}. Start at {@link MariaDbFlavor}. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.engine.mysql.flavor.mariadb;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;

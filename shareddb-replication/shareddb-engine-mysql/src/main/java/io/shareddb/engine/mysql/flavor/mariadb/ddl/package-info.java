/** Rewrites DDL so that it has the same result on every MariaDB engine. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.engine.mysql.flavor.mariadb.ddl;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;

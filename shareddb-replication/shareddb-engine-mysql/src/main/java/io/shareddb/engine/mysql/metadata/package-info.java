/** The tables in which MariaDB and MySQL store the cluster's metadata. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.engine.mysql.metadata;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;

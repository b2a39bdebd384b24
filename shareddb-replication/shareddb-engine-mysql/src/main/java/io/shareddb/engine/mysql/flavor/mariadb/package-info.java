/** MariaDB behind the SPI of {@link io.shareddb.replication.engine}. Start at {@link MariaDbFamily}. */
@NullMarked
package io.shareddb.engine.mysql.flavor.mariadb;

import org.jspecify.annotations.NullMarked;

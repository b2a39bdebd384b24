/** The MariaDB implementation of the SPI in {@link io.shareddb.engine.mysql.flavor}. Start at {@link MariaDbFlavor}. */
@NullMarked
package io.shareddb.engine.mysql.flavor.mariadb;

import org.jspecify.annotations.NullMarked;

/** Rewrites DDL so that it has the same result on every MariaDB engine. */
@NullMarked
package io.shareddb.engine.mysql.flavor.mariadb.ddl;

import org.jspecify.annotations.NullMarked;

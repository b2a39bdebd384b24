/** Rewrites definitions so that they give the same result on every MariaDB. */
@NullMarked
package io.shareddb.engine.mysql.flavor.mariadb.ddl;

import org.jspecify.annotations.NullMarked;

/** Rewrites definitions so that they give the same result on every MariaDB. */
@NullMarked
package io.shareddb.replication.engine.mariadb.definition;

import org.jspecify.annotations.NullMarked;

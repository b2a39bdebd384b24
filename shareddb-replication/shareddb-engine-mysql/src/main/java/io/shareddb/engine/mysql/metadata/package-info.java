/** The tables in which MariaDB and MySQL store the cluster's metadata. */
@NullMarked
package io.shareddb.engine.mysql.metadata;

import org.jspecify.annotations.NullMarked;

/**
 * The MySQL implementation of the SPI in {@link io.shareddb.replication.engine}. Start at {@link OracleMySqlFlavor}.
 */
@NullMarked
package io.shareddb.engine.mysql.flavor.mysql;

import org.jspecify.annotations.NullMarked;

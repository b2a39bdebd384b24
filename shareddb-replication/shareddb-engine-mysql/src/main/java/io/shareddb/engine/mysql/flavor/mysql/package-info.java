/**
 * The MySQL implementation of the SPI in {@link io.shareddb.engine.mysql.flavor}. Start at {@link OracleMySqlFlavor}.
 */
@ApiStatus.Internal
@NullMarked
package io.shareddb.engine.mysql.flavor.mysql;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;

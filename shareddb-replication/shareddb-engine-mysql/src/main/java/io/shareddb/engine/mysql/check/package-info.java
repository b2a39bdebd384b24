/** Computes checksums of an engine's content at an exact sequence number. Start at {@link MySqlChecksummer}. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.engine.mysql.check;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;

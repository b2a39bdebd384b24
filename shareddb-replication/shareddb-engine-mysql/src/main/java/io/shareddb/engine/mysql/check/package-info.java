/** Computes checksums of an engine's content at an exact sequence number. Start at {@link MySqlChecksummer}. */
@NullMarked
package io.shareddb.engine.mysql.check;

import org.jspecify.annotations.NullMarked;

/** A benchmark of the log without a database, started by {@code bench/log.sh}. */
@NullMarked
package io.shareddb.log.bench;

import org.jspecify.annotations.NullMarked;

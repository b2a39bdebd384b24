/** Tar archives of data directories and of the embedded programs. */
@NullMarked
package io.shareddb.engine.postgresql.tar;

import org.jspecify.annotations.NullMarked;

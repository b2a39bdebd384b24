/** The handling of processes, options and log files that all managed engines share. */
@NullMarked
package io.shareddb.engine.managed;

import org.jspecify.annotations.NullMarked;

/** The activity, metrics and variables that an engine reports. Start at {@link StatusReader}. */
@NullMarked
package io.shareddb.engine.monitor;

import org.jspecify.annotations.NullMarked;

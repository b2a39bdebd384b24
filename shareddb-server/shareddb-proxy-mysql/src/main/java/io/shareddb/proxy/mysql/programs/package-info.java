/**
 * Tracks the locks and user variables that routines and triggers leave in a session. Engines do not report them, so the
 * proxy analyzes the program bodies. Start at {@link io.shareddb.proxy.mysql.programs.ProgramState}.
 */
@ApiStatus.Internal
@NullMarked
package io.shareddb.proxy.mysql.programs;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;

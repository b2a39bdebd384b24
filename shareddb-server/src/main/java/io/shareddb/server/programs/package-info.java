/**
 * Locks and user variables that routines and triggers leave in a session. Engines do not report them, so the bodies are
 * read. Start at {@link io.shareddb.server.programs.ProgramState}.
 */
@NullMarked
package io.shareddb.server.programs;

import org.jspecify.annotations.NullMarked;

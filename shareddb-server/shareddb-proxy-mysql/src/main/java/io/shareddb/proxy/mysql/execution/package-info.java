/**
 * Routes a command to an engine, relays the response and tracks its effects. Start at
 * {@link io.shareddb.proxy.mysql.execution.ExecutionSteps}, which lists every step from a command's arrival to its
 * backend.
 *
 * <ul>
 *   <li>{@code CommandExecutor} receives the session's events, and {@code Execution} has the progress of its command.
 *   <li>{@code BackendSelector}, {@code BackendOpener}, {@code BackendFactory} and {@code BackendDrain} provide the
 *       backend.
 *   <li>{@code ReadGate}, {@code SessionSync}, {@code Diagnostics}, {@code ProgramSteps}, {@code DatabaseRefresh},
 *       {@code HazardStep} and {@code DdlRewriter} are the steps on that backend.
 *   <li>A {@code BackendPath} sends the command, and a {@code ResponseListener} follows its response.
 *       {@code EngineResponseListener} holds the OK of a commit. {@code SessionVariableTracker} then records the
 *       effects.
 *   <li>{@code ConnectionLossHandler} answers for a lost backend. {@code Continuity} proves the outcome, and repeats
 *       the work from a {@code TransactionJournal} or an {@code AutocommitWrapper}.
 * </ul>
 */
@ApiStatus.Internal
@NullMarked
package io.shareddb.proxy.mysql.execution;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;

/**
 * Runs the complete Raft log on one thread in virtual time, with injected faults. The clock, executor, randomness,
 * transport and disk are simulated. Start at {@link io.shareddb.log.simulation.SimulationTest}.
 */
@NullMarked
package io.shareddb.log.simulation;

import org.jspecify.annotations.NullMarked;

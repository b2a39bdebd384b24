/**
 * The whole log in one thread on virtual time: clock, executor, random, transport and disk are simulated, and
 * everything goes wrong that can. Start at {@link io.shareddb.log.simulation.SimulationTest}.
 */
@NullMarked
package io.shareddb.log.simulation;

import org.jspecify.annotations.NullMarked;

/**
 * Simulates a complete cluster on virtual time. Each node runs the real role, membership, log, history and epoch
 * writer. Engines, captures, relays and clients are simulated. Start at
 * {@link io.shareddb.cluster.simulation.ClusterSimulationTest}.
 */
@NullMarked
package io.shareddb.cluster.simulation;

import org.jspecify.annotations.NullMarked;

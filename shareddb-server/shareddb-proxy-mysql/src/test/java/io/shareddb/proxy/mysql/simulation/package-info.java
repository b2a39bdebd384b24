/**
 * Deterministic tests of sessions. Three real proxies run on one embedded event loop with frozen time, and talk to
 * each other, to scripted engines and to scripted clients through the codec. Start at
 * {@link io.shareddb.proxy.mysql.simulation.SimulatedCluster}.
 */
@NullMarked
package io.shareddb.proxy.mysql.simulation;

import org.jspecify.annotations.NullMarked;

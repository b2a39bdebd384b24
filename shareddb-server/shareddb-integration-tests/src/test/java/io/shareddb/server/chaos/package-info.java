/**
 * Repeatedly injects faults into a cluster of real processes and verifies the outcomes that its clients received. Start
 * at {@link io.shareddb.server.chaos.ChaosRun}. {@code .ci/checks/chaos.sh} runs it for any duration, and {@code
 * ChaosIT} runs it under {@code -Psoak}.
 *
 * <p>Nodes reach each other through forwarders in this process, one for each ordered pair of nodes. A test can
 * therefore cut, delay or break each direction of each pair without privileges. The package requires Linux, because
 * each pair has its own address in 127.0.0.0/8.
 */
@NullMarked
package io.shareddb.server.chaos;

import org.jspecify.annotations.NullMarked;

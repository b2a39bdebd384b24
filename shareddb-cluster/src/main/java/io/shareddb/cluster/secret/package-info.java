/**
 * The decisions of a rotation of the cluster secret. An administrator gives the new secret to each node, and nodes
 * exchange only fingerprints. Start at {@link io.shareddb.cluster.secret.SecretState}.
 *
 * <pre>
 * SINGLE → INTRODUCED ⇄ SWITCHED → RETIRED → COMPLETE → SINGLE
 *    └───→ SPARE ─────────┘
 * </pre>
 */
@ApiStatus.Internal
@NullMarked
package io.shareddb.cluster.secret;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;

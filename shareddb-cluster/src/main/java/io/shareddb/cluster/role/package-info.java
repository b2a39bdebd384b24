/**
 * The life cycle of a node: following, leading and reseeding. Start at {@link io.shareddb.cluster.role.NodeRole}, or
 * at {@link io.shareddb.cluster.role.WitnessRole} for a node without an engine.
 *
 * <p>{@code RoleState} lists the states of a data node. {@code RoleStateMachine} has the condition and the step of each
 * state. These are the usual transitions:
 *
 * <pre>
 * ENGINE_DOWN ──► ENGINE_BUSY ◄───────────── RESEEDING, RESEEDING_STOPPED_ENGINE, SNAPSHOT_INCOMPLETE
 *                     │                          ▲
 *                     │ engine ready             │ diverged, or too far behind
 *                     ▼                          │
 *       ┌───────► RECONCILING ───────────────────┘
 *       │             │   ▲
 *       │    verified │   ├───── APPLIER_STOPPED, HALTED, UNCONFIRMED, DEPOSED_WHILE_AHEAD
 *       │             │   └───── DATA_DISTRUSTED (or to RESEEDING)
 *       │             ▼
 *       │         FOLLOWING ──► ELECTED ──► PROMOTING ──► LEADING ◄──► TRANSFERRING
 *       │                                       │            │              │
 *       └──────── STEPPING_DOWN ◄───────────────┴────────────┴──────────────┘
 *
 * once, after the first engine start ──► STARTING_LOG
 * the engine exits ────────────────────► ENGINE_DOWN
 * the engine does not answer ──────────► ENGINE_HUNG ──► ENGINE_DOWN
 * the Raft log fails ──────────────────► LOG_FAILED
 * a stop is requested ─────────────────► STOPPING ──► STOPPED
 * </pre>
 *
 * <p>A leader passes through {@code STEPPING_DOWN} before {@code ENGINE_DOWN} or {@code LOG_FAILED}. An engine that is
 * ahead of the history goes from {@code RECONCILING} directly to {@code ELECTED}.
 *
 * <p>This package uses {@code loop}, {@code health}, {@code reconcile}, {@code successor} and {@code tuning}. None of
 * them uses this package.
 */
@ApiStatus.Internal
@NullMarked
package io.shareddb.cluster.role;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;

package io.shareddb.cluster.peer;

import io.shareddb.cluster.member.RestartPlan;
import org.jspecify.annotations.Nullable;

/**
 * A node's part in rolling restarts.
 *
 * @param managed whether the node runs an engine that it can restart
 * @param plan the newest plan that the node has stored, or null if the cluster has had no restart
 * @param activity describes the node's current step; empty unless it is this node's turn
 * @param vacated whether this follower runs no reads and takes none, so that its promotion would interrupt no client
 */
public record RestartStatus(boolean managed, @Nullable RestartPlan plan, String activity, boolean vacated) {}

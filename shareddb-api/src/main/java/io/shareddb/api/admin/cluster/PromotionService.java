package io.shareddb.api.admin.cluster;

import io.shareddb.cluster.member.RecoveryPlan;
import io.shareddb.cluster.recovery.ReplicaPromotion;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Turns the replicas into the cluster after the loss of all voters. Thread-safe. */
public interface PromotionService {
    /**
     * Asks all members, and plans a promotion without changing anything. Blocks for a few seconds.
     *
     * @throws io.shareddb.cluster.peer.OperationException if a promotion is unnecessary or unsafe
     */
    ReplicaPromotion plan();

    /** Returns why the plan may lose archived commits, if it may. Blocks while it reads the backup target. */
    Optional<String> checkArchive(RecoveryPlan plan);

    /** Hands the plan to its chosen node. The stage completes when that node begins its restart. */
    CompletionStage<RecoveryPlan> start(RecoveryPlan plan);

    /** Returns the promotion that took this node into its current cluster, if any. */
    Optional<RecoveryPlan> completed();
}

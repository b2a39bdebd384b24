package io.shareddb.proxy.endpoint;

import io.shareddb.proxy.endpoint.ManagedSession.WorkState;
import io.shareddb.proxy.stats.SessionActivity;
import io.shareddb.proxy.stats.SessionActivity.Phase;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Resolves the deadlock of a switchover with an application that begins a transaction inside another one, on a second
 * connection. No protocol relates the two, so the first command that arrived after the outer transaction fell idle
 * counts as the inner one. A wrong guess only prolongs the switchover. Stateless.
 */
final class NestedTransactions {
    private static final long STALL_MILLIS = 250;

    /** The event loops answer at slightly different times. */
    private static final long TOLERANCE_MILLIS = 5;

    private record Seen(ManagedSession session, SessionActivity activity, WorkState state) {
        boolean isOpen() {
            return activity.transactionMillis() >= 0 || state == WorkState.HOLDS_LOCK;
        }

        boolean isStalled(Phase phase) {
            return activity.phase() == phase && activity.millis() >= STALL_MILLIS;
        }

        /** A MongoDB driver reuses the connection of an idle transaction for other commands, which may be held. */
        boolean isTransactionStalled() {
            return isStalled(Phase.IDLE) || isStalled(Phase.WAITING_FOR_NODE);
        }
    }

    private NestedTransactions() {}

    /** Admits one held command for each open transaction, if all of those are stalled. */
    static CompletionStage<Void> admit(SessionTable<?> sessions) {
        return sessions.collect(
                        session -> session.activity().map(activity -> new Seen(session, activity, session.workState())))
                .thenAccept(NestedTransactions::admitAmong);
    }

    private static void admitAmong(List<Seen> all) {
        List<Seen> open = all.stream().filter(Seen::isOpen).toList();
        List<Seen> held = new ArrayList<>(all);
        held.removeIf(seen -> !seen.isStalled(Phase.WAITING_FOR_NODE));
        if (!open.stream().allMatch(Seen::isTransactionStalled)) {
            return;
        }
        for (Seen outer : open) {
            held.stream()
                    .filter(inner ->
                            inner.activity().millis() <= outer.activity().millis() + TOLERANCE_MILLIS)
                    .max(Comparator.comparingLong(inner -> inner.activity().millis()))
                    .ifPresent(inner -> {
                        held.remove(inner);
                        inner.session()
                                .eventLoop()
                                .execute(() -> inner.session().admitStatement(true));
                    });
        }
    }
}

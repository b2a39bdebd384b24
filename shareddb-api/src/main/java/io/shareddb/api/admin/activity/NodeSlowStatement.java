package io.shareddb.api.admin.activity;

import org.jspecify.annotations.Nullable;

/**
 * A slow statement as its node tells the others.
 *
 * @param session that it came from
 * @param peer that one is another node's proxy, which tells of the same statement
 * @param worksAs the session that its proxy has at the leader's; null if this node executed it
 * @param endedMillis since 1970
 * @param explainedMillis how much of its time the reason explains
 */
public record NodeSlowStatement(
        SlowStatementView statement,
        String session,
        boolean peer,
        @Nullable String worksAs,
        long endedMillis,
        double explainedMillis) {}

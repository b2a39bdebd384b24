package io.shareddb.api.admin.activity;

import org.jspecify.annotations.Nullable;

/**
 * A slow statement as its node reports it to other nodes.
 *
 * @param session the session that sent the statement
 * @param peer whether that session belongs to another node's proxy, which reports the same statement
 * @param worksAs the session that this node's proxy holds on the leader; null if this node executed the statement
 * @param endedMillis the end time, in milliseconds since the Unix epoch
 * @param explainedMillis the part of the statement's duration that its reason accounts for
 */
public record NodeSlowStatement(
        SlowStatementView statement,
        String session,
        boolean peer,
        @Nullable String worksAs,
        long endedMillis,
        double explainedMillis) {}

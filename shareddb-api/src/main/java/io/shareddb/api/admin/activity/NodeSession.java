package io.shareddb.api.admin.activity;

import org.jspecify.annotations.Nullable;

/**
 * A session as its node reports it to other nodes.
 *
 * @param session the session's state on that node
 * @param peer whether the client is another node's proxy, which acts for one of its own sessions
 * @param worksAs the session that this node's proxy holds on the leader; null if it holds none
 */
public record NodeSession(
        SessionView session, boolean peer, @Nullable String worksAs) {}

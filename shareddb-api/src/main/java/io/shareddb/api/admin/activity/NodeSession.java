package io.shareddb.api.admin.activity;

import org.jspecify.annotations.Nullable;

/**
 * A session as its node tells the others.
 *
 * @param session what is known there
 * @param peer it is another node's proxy, which works for a session of its own
 * @param worksAs the session that its proxy has at the leader's; null while it has none
 */
public record NodeSession(
        SessionView session, boolean peer, @Nullable String worksAs) {}

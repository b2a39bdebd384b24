package io.shareddb.api.admin.monitor;

/**
 * What one node knew when a leader came.
 *
 * @param epoch of that leader
 * @param seq the last transaction that the node knew to be committed
 * @param text what it saw, for people
 */
public record LeadershipNote(long epoch, long seq, String text) {}

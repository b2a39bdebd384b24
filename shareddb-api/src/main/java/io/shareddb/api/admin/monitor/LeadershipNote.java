package io.shareddb.api.admin.monitor;

/**
 * One node's observations at a leader change.
 *
 * @param epoch the epoch of the new leader
 * @param seq the last transaction that the node knew to be committed
 * @param text a human-readable description of the change as the node saw it
 */
public record LeadershipNote(long epoch, long seq, String text) {}

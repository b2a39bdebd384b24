package io.shareddb.api.admin.monitor;

/**
 * The voter counts that determine whether writes can commit.
 *
 * @param voters the total number of voters
 * @param needed the number of voters that form a quorum
 * @param alive the number of voters that can vote now; if there is a leader, it must replicate to them
 * @param canLose the number of live voters that may fail, including the leader, without a long pause of writes
 */
public record Quorum(int voters, int needed, int alive, int canLose) {}

package io.shareddb.cluster.member;

import io.shareddb.log.position.LogMark;

/**
 * The archived state with which a rebuilt cluster starts.
 *
 * @param cluster the ID of the lost cluster
 * @param generation the number of that cluster's part of the archive, from 1
 * @param seq the last transaction of the state, in the numbering of the lost cluster
 * @param history a mark at or after that transaction, so that all nodes rebuild the same history
 */
public record RebuildPoint(String cluster, int generation, long seq, LogMark history) {}

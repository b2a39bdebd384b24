package io.shareddb.cluster.member;

import io.shareddb.log.position.LogMark;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The archived state with which a rebuilt cluster starts.
 *
 * @param cluster the ID of the lost cluster
 * @param generation the number of that cluster's part of the archive, from 1
 * @param seq the last transaction of the state, in the numbering of the lost cluster
 * @param history a mark at or after that transaction, so that all nodes rebuild the same history
 * @param settings the live settings with which all members start, or null if none were requested
 */
public record RebuildPoint(
        String cluster,
        int generation,
        long seq,
        LogMark history,
        @Nullable Settings settings) {
    /**
     * The settings that a rebuild brings back, by name.
     *
     * @param omissions a sentence on each setting that is not brought back
     */
    public record Settings(Map<String, String> node, Map<String, String> engine, List<String> omissions) {
        public Settings {
            node = Map.copyOf(node);
            engine = Map.copyOf(engine);
            omissions = List.copyOf(omissions);
        }
    }

    /** Creates a state without settings. */
    public RebuildPoint(String cluster, int generation, long seq, LogMark history) {
        this(cluster, generation, seq, history, null);
    }

    public RebuildPoint with(Settings restored) {
        return new RebuildPoint(cluster, generation, seq, history, restored);
    }
}

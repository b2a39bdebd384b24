package io.shareddb.engine;

import org.jspecify.annotations.Nullable;

/**
 * The result of examining a node's engine before the node belongs to a cluster.
 *
 * @param kind the product and version; null if the node has no engine
 * @param content the engine's databases; not read if the engine has a previous owner
 * @param digest the checksums of the content; null unless a comparison was requested
 * @param previous the node that owned the engine before; null if the engine never belonged to a cluster
 * @param rebuilds whether the node is set to rebuild a lost cluster from its archive
 */
public record EngineProbeResult(
        @Nullable EngineKind kind,
        EngineContent content,
        @Nullable ContentDigest digest,
        @Nullable PreviousOwner previous,
        boolean rebuilds) {
    /** The result for a node without an engine. */
    public static final EngineProbeResult NONE = new EngineProbeResult(null, EngineContent.EMPTY, null);

    /** Describes an engine that never belonged to a cluster. */
    public EngineProbeResult(@Nullable EngineKind kind, EngineContent content, @Nullable ContentDigest digest) {
        this(kind, content, digest, null, false);
    }
}

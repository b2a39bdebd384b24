package io.shareddb.node.lifecycle;

import io.shareddb.api.admin.monitor.NodeReport;
import io.shareddb.cluster.member.ClusterJson;
import io.shareddb.cluster.peer.PeerReport;
import io.shareddb.log.io.DaemonThreads;
import io.shareddb.log.tls.TlsProvider;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Initializes libraries on a second processor, shortly before a starting node needs them. Stateless. */
public final class Preloader {
    private static final Logger log = LoggerFactory.getLogger(Preloader.class);

    private Preloader() {}

    /**
     * Starts a thread that ends by itself.
     *
     * @param usesTls whether the node needs BoringSSL
     * @return completes normally when the work has ended. A process that exits earlier can leave a copy of BoringSSL
     *     in the temporary directory.
     */
    public static CompletableFuture<Void> start(String nodeName, boolean usesTls) {
        Executor thread = task -> DaemonThreads.start(nodeName + "-preload", task);
        return CompletableFuture.runAsync(() -> preload(usesTls), thread).exceptionally(failure -> {
            log.debug("cannot preload a library", failure); // The component that needs it reports the failure.
            return null;
        });
    }

    private static void preload(boolean usesTls) {
        if (usesTls) {
            var _ = TlsProvider.fastest();
        }
        for (Class<?> report : List.of(PeerReport.class, NodeReport.class)) {
            // The mapper caches the serializers and deserializers that these calls create.
            var unusedWriter = ClusterJson.mapper().writerFor(report);
            var unusedReader = ClusterJson.mapper().readerFor(report);
        }
    }
}

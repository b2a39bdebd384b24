package io.shareddb.node.lifecycle;

import io.shareddb.api.admin.monitor.NodeReport;
import io.shareddb.cluster.member.ClusterJson;
import io.shareddb.cluster.peer.PeerReport;
import io.shareddb.log.io.DaemonThreads;
import io.shareddb.log.tls.TlsProvider;
import java.util.List;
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
     */
    public static void start(String nodeName, boolean usesTls) {
        DaemonThreads.start(nodeName + "-preload", () -> preload(usesTls));
    }

    private static void preload(boolean usesTls) {
        try {
            if (usesTls) {
                var unused = TlsProvider.fastest();
            }
            for (Class<?> report : List.of(PeerReport.class, NodeReport.class)) {
                // The mapper caches the serializers and deserializers that these calls create.
                var unusedWriter = ClusterJson.mapper().writerFor(report);
                var unusedReader = ClusterJson.mapper().readerFor(report);
            }
        } catch (RuntimeException e) { // The component that needs the library reports the failure.
            log.debug("cannot preload a library", e);
        }
    }
}

package io.shareddb.proxy;

import io.shareddb.proxy.config.ProxyConfig;
import java.util.List;
import java.util.ServiceLoader;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The protocol that the clients of one engine family speak. A node finds it with {@link ServiceLoader}, so an
 * implementation is a public class with a public constructor without parameters. Stateless and thread-safe.
 */
public interface WireProtocol {
    /** The user name in a login that one proxy sends to another. It has no meaning on the client port. */
    String PEER_USER = "shareddb-peer";

    /**
     * Returns the protocol on the class path whose {@link #family} is {@code family}.
     *
     * @throws IllegalStateException if there is none
     */
    static WireProtocol find(String family) {
        for (WireProtocol protocol : ServiceLoader.load(WireProtocol.class, WireProtocol.class.getClassLoader())) {
            if (protocol.family().equals(family)) {
                return protocol;
            }
        }
        throw new IllegalStateException("the class path lacks io.shareddb:shareddb-proxy-" + family);
    }

    /** Returns the {@linkplain io.shareddb.engine.spi.EngineProvider#name name} of the engine family. */
    String family();

    /** Creates a proxy whose port stays closed until {@link ClientEndpoint#listen}. The caller closes the proxy. */
    NodeProxy create(ProxyConfig config, LoginPolicy logins, ProxyHost host);

    /**
     * The rules for logging in to a proxy.
     *
     * @param admitsUser tests whether a user name may log in
     * @param leaderOnly whether clients may log in only while this node is the leader
     * @param replicaSetName the name under which MongoDB drivers see the nodes as a replica set, or an empty string
     * @param allowsRemoteClients supplies whether clients on other machines may connect
     * @param peerKeys supplies the keys that all nodes share now, beginning with the one in use; never logged
     */
    record LoginPolicy(
            Predicate<String> admitsUser,
            boolean leaderOnly,
            String replicaSetName,
            BooleanSupplier allowsRemoteClients,
            Supplier<List<String>> peerKeys) {
        @Override
        public String toString() {
            return "LoginPolicy";
        }
    }
}

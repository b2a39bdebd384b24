package io.shareddb.node.config.internal;

import io.shareddb.proxy.config.Consistency;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The settings for client access, initial data and read consistency.
 *
 * @param user the account that is created at the first start
 * @param password the initial password of {@code user}
 * @param engineAccounts whether every account of the engine may log in, instead of only {@code user}
 * @param initialDatabase the database that the first leader creates
 * @param initialScripts a directory of SQL files that the first leader runs
 * @param allowedClients the addresses and networks from which clients may connect
 * @param balancers the addresses and networks that use the PROXY protocol
 * @param flux the Flux application whose instances may also connect
 * @param leaderOnly whether only the leader accepts clients
 * @param replicaSetName the name under which MongoDB drivers see the nodes as a replica set, or an empty string
 * @param consistency the consistency level of reads on followers, unless the session or statement overrides it
 * @param staleReads whether a node keeps serving reads regardless of how long it has had no leader
 * @param leaderWait how long a statement waits for a leader
 * @param transactionReplay whether work that a failover has interrupted is replayed, unless the session overrides it
 * @param unsafeRowChanges whether a MySQL leader accepts row changes that its followers may not reproduce
 * @param tls the TLS settings for clients
 * @param secretsByAddress whether clients in {@code allowedClients} may read application secrets without a login
 * @param metricsLogin whether {@code /metrics} requires a login
 * @param historyStatements whether the transaction history keeps the text of statements
 */
public record AccessConfig(
        String user,
        Secret password,
        boolean engineAccounts,
        Optional<String> initialDatabase,
        Optional<Path> initialScripts,
        List<String> allowedClients,
        List<String> balancers,
        Optional<FluxApplication> flux,
        boolean leaderOnly,
        String replicaSetName,
        Consistency consistency,
        boolean staleReads,
        Duration leaderWait,
        boolean transactionReplay,
        boolean unsafeRowChanges,
        TlsConfig tls,
        boolean secretsByAddress,
        boolean metricsLogin,
        boolean historyStatements) {
    public AccessConfig {
        allowedClients = List.copyOf(allowedClients);
        balancers = List.copyOf(balancers);
    }

    AccessConfig with(List<String> newAllowedClients, Consistency newConsistency) {
        return new AccessConfig(
                user,
                password,
                engineAccounts,
                initialDatabase,
                initialScripts,
                newAllowedClients,
                balancers,
                flux,
                leaderOnly,
                replicaSetName,
                newConsistency,
                staleReads,
                leaderWait,
                transactionReplay,
                unsafeRowChanges,
                tls,
                secretsByAddress,
                metricsLogin,
                historyStatements);
    }

    /**
     * The TLS settings for clients.
     *
     * @param mode whether clients may or must use TLS on the client port
     * @param adminRequired whether other machines must use TLS on the admin port
     * @param files the configured certificate, or empty to use a self-signed certificate
     */
    public record TlsConfig(Mode mode, boolean adminRequired, Optional<Files> files) {

        /** Whether clients may or must use TLS. */
        public enum Mode {
            OFF,
            /** The client decides whether to use TLS. */
            PREFER,
            /** Clients without TLS are refused. */
            REQUIRE
        }

        /**
         * The PEM files of a certificate.
         *
         * @param certificate the node's certificate, followed by those of its issuers
         * @param key the unencrypted private key
         */
        public record Files(Path certificate, Path key) {}
    }
}

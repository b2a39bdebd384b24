package io.shareddb.node.config;

import io.shareddb.proxy.mysql.sql.Consistency;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Who may connect, and what they find.
 *
 * @param user the account that is made at the very first start
 * @param password its password then
 * @param engineAccounts every account of the engine may log in, not {@code user} alone
 * @param initialDatabase database that the first leader creates
 * @param initialScripts a directory of SQL files that the first leader runs
 * @param whitelist addresses and networks that clients may connect from
 * @param flux application whose instances may connect as well
 * @param leaderOnly only the leader's node admits clients
 * @param consistency of reads on followers, where session and statement say nothing
 * @param staleReads reads go on however long a node has known no leader
 * @param leaderWait how long a statement waits for a leader
 * @param tls with clients
 * @param secretsByAddress clients in {@code whitelist} read secrets without a login
 * @param metricsLogin {@code /metrics} needs a login
 * @param historyStatements the history keeps the text of statements
 */
public record AccessConfig(
        String user,
        Secret password,
        boolean engineAccounts,
        Optional<String> initialDatabase,
        Optional<Path> initialScripts,
        List<String> whitelist,
        Optional<FluxApplication> flux,
        boolean leaderOnly,
        Consistency consistency,
        boolean staleReads,
        Duration leaderWait,
        TlsConfig tls,
        boolean secretsByAddress,
        boolean metricsLogin,
        boolean historyStatements) {
    public AccessConfig {
        whitelist = List.copyOf(whitelist);
    }

    AccessConfig with(List<String> otherWhitelist, Consistency otherConsistency) {
        return new AccessConfig(
                user,
                password,
                engineAccounts,
                initialDatabase,
                initialScripts,
                otherWhitelist,
                flux,
                leaderOnly,
                otherConsistency,
                staleReads,
                leaderWait,
                tls,
                secretsByAddress,
                metricsLogin,
                historyStatements);
    }
}

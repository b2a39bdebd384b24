package io.shareddb.proxy.mysql.auth;

import io.shareddb.protocol.auth.AuthWorker;
import java.security.SecureRandom;

/**
 * The components with which one proxy authenticates clients, other nodes and its node's management API. Thread-safe.
 *
 * @param authWorker computes slow password hashes outside the event loops
 * @param random the source of nonces
 */
public record Authentication(
        Accounts accounts,
        PeerCredentials peers,
        ApiLogin api,
        FailedLogins failedLogins,
        AuthWorker authWorker,
        SecureRandom random) {}

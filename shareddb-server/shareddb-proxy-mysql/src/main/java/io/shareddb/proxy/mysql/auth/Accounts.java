package io.shareddb.proxy.mysql.auth;

import io.shareddb.engine.Credentials;
import io.shareddb.engine.spi.AccountLimits;
import io.shareddb.protocol.auth.Credential;
import io.shareddb.protocol.auth.LoginSecret;
import java.net.InetAddress;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** The accounts that may log in to the proxy, and their identities on the engine. Thread-safe, never blocks. */
@FunctionalInterface
public interface Accounts {
    /**
     * Finds the account for {@code user} connecting from {@code address}. To the client, a missing account is
     * indistinguishable from a wrong password.
     *
     * @return the account, or empty if there is none; completes on any thread, and fails with
     *     {@link io.shareddb.protocol.packet.SqlException} to send the client a different error
     */
    CompletionStage<Optional<Entry>> find(String user, InetAddress address);

    /**
     * Checks whether {@code killer} may kill the sessions of {@code owner}, which is a different account.
     *
     * @return a stage that completes on any thread
     */
    default CompletionStage<Boolean> mayKill(Account killer, Account owner) {
        return CompletableFuture.completedFuture(killer.identity().isEmpty());
    }

    /**
     * Returns the accounts for callers of the management API, who may log in whether or not this node is the leader.
     */
    default Accounts forAnyNode() {
        return this;
    }

    /**
     * Checks whether {@code account} may see the sessions of other accounts.
     *
     * @return a stage that completes on any thread
     */
    default CompletionStage<Boolean> maySeeAllSessions(Account account) {
        return CompletableFuture.completedFuture(account.identity().isEmpty());
    }

    /**
     * Returns the global privileges of {@code account}, excluding those of its roles.
     *
     * @return a stage that completes on any thread, and fails if the privileges cannot be read
     */
    default CompletionStage<Set<String>> privileges(Account account) {
        return CompletableFuture.completedFuture(Set.of());
    }

    /** Returns a single account that has the same name and password on the proxy and on the engine. */
    static Accounts single(Credentials credentials) {
        Entry entry = new Entry(
                new Account(credentials.user(), Optional.empty(), false),
                new Credential.PlainPassword(credentials.password()),
                presented -> {});
        return (user, address) -> CompletableFuture.completedFuture(
                user.equals(entry.account().user()) ? Optional.of(entry) : Optional.empty());
    }

    /**
     * An account with which clients log in.
     *
     * @param user the user name that clients send
     * @param identity the engine's {@code user@host} name, which the engine grants only to clients from that host;
     *     empty for the cluster's own account, which nodes use from any address
     * @param local whether the account is limited to clients on the engine's machine
     * @param limits the limits that the engine enforces only on a connection that has not been reset
     * @param passwordVersion a number that changes with the password if the engine counts wrong ones, and otherwise 0
     */
    record Account(String user, Optional<String> identity, boolean local, AccountLimits limits, int passwordVersion) {
        /** Creates an account without resource limits. */
        public Account(String user, Optional<String> identity, boolean local) {
            this(user, identity, local, AccountLimits.NONE, 0);
        }

        @Override
        public String toString() {
            return identity.orElse(user);
        }
    }

    /**
     * An account together with the data to authenticate it.
     *
     * @param credential the credential to verify the password against
     * @param onVerified receives the secret that a successful login presented, on any thread
     */
    record Entry(Account account, Credential credential, Consumer<LoginSecret> onVerified) {}
}

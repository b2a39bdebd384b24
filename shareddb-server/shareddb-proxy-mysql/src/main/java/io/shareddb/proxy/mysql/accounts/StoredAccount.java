package io.shareddb.proxy.mysql.accounts;

import io.shareddb.engine.mysql.admin.AccountReader;
import io.shareddb.engine.spi.AccountLimits;
import io.shareddb.protocol.auth.CachingSha2Password;
import io.shareddb.protocol.auth.Credential;
import io.shareddb.protocol.auth.NativePassword;
import io.shareddb.protocol.wire.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.Optional;

/**
 * An account as the engine stores it.
 *
 * @param host the client hosts that the account matches
 * @param user the user name; empty for an anonymous account, which matches every name
 * @param method the authentication plugin
 * @param passwordHash the stored password hash; empty for the empty password
 */
record StoredAccount(HostPattern host, String user, String method, Bytes passwordHash, AccountLimits limits) {
    /** The engines' sort order. A client gets the first account that matches. */
    static final Comparator<StoredAccount> ORDER = Comparator.<StoredAccount>comparingInt(
                    account -> -account.host().specificity())
            .thenComparing(account -> account.user().isEmpty());

    static StoredAccount of(AccountReader.Account account) {
        return new StoredAccount(
                new HostPattern(account.host()),
                account.user(),
                account.method(),
                account.passwordHash(),
                account.limits());
    }

    /** Returns the account name in the format of {@code CURRENT_USER()}. */
    String identity() {
        return user + "@" + host.text();
    }

    /** Returns an odd number that depends on the password if the engine may count wrong ones, and otherwise 0. */
    int passwordVersion() {
        return limits.concernsLogins() ? passwordHash.hashCode() << 1 | 1 : 0;
    }

    /** Returns whether the proxy supports the account's authentication plugin. */
    boolean hasSupportedPlugin() {
        return method.equals(NativePassword.NAME) || method.equals(CachingSha2Password.NAME);
    }

    /**
     * Returns the credential to verify a password against. It is empty if the stored value, such as {@code invalid},
     * matches no password.
     */
    Optional<Credential> credential() {
        if (passwordHash.isEmpty()) {
            return Optional.of(new Credential.PlainPassword(""));
        }
        try {
            return Optional.of(
                    method.equals(NativePassword.NAME)
                            ? Credential.NativeHash.parse(passwordHash.toString(StandardCharsets.ISO_8859_1))
                            : Credential.SaltedHash.parse(passwordHash));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    @Override
    public String toString() {
        return identity() + " by " + method;
    }
}

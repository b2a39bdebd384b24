package io.shareddb.proxy.mysql.accounts;

import io.shareddb.protocol.auth.LoginSecret;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * An in-memory cache of verified passwords, with the same purpose as the engine's own cache: the next login needs
 * neither the slow hash nor the password on the wire. The key includes the stored hash, so a password change causes a
 * cache miss. Thread-safe.
 */
final class PasswordCache {
    private static final int MAX_ACCOUNTS = 10_000;

    private final Map<StoredAccount, LoginSecret.Password> passwords = new LinkedHashMap<>(16, 0.75f, true) {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<StoredAccount, LoginSecret.Password> eldest) {
            return size() > MAX_ACCOUNTS;
        }
    }; // Guarded by this, because logins run on all event loops.

    synchronized Optional<LoginSecret.Password> find(StoredAccount account) {
        return Optional.ofNullable(passwords.get(account));
    }

    synchronized void add(StoredAccount account, LoginSecret.Password password) {
        passwords.put(account, password);
    }
}

package io.shareddb.api.admin.access;

import io.shareddb.api.admin.Caller;
import io.shareddb.api.admin.Scope;

/**
 * What the cookie of somebody who logged in says.
 *
 * @param id random
 * @param csrfToken random; changes are taken only with it
 * @param user database account
 * @param password its password
 * @param scope what the account might do when it logged in
 * @param expiresMillis since 1970
 */
public record BrowserSession(
        String id, String csrfToken, String user, String password, Scope scope, long expiresMillis) {
    public Caller.Login login() {
        return new Caller.Login(user, password);
    }

    @Override
    public String toString() {
        return "BrowserSession[" + user + "]";
    }
}

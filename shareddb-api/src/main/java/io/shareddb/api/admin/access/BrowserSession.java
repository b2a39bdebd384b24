package io.shareddb.api.admin.access;

import io.shareddb.engine.admin.Caller;
import io.shareddb.engine.admin.Scope;

/**
 * The content of a logged-in user's session cookie.
 *
 * @param id a random identifier
 * @param csrfToken a random value that every modifying request must include
 * @param user the database account
 * @param password the account's password
 * @param scope the account's permissions at the time of the login
 * @param expiresMillis the expiry time, in milliseconds since the Unix epoch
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

package io.shareddb.api.admin.access;

import io.shareddb.api.admin.Caller;
import io.shareddb.api.admin.ProblemException;
import io.shareddb.api.admin.Scope;
import java.net.InetAddress;

/** Checks passwords of database accounts. Thread-safe. */
@FunctionalInterface
public interface DatabaseAccounts {
    /**
     * What the account may do here. Blocks: some milliseconds if the password is right, and longer after each failure.
     *
     * @param client where it is used
     * @throws ProblemException with 401 if the database lets nobody in with it, with 503 if it cannot tell now
     */
    Scope check(Caller.Login login, InetAddress client);

    /** A number that changes with each change of accounts or grants; constant if nobody knows. Does not block. */
    default long version() {
        return 0;
    }
}

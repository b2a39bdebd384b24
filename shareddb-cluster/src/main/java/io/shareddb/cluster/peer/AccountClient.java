package io.shareddb.cluster.peer;

import io.shareddb.cluster.member.PeerAddress;
import io.shareddb.engine.spi.EngineAccount;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Sends account requests to other nodes. Thread-safe. The returned stages fail like those of {@link OperationClient}.
 */
public interface AccountClient {
    /** Fetches the matching accounts from the engine of the node at {@code address}. */
    CompletionStage<AccountResponse> fetchAccounts(PeerAddress address, AccountQuery query);

    /** Asks the leader to change a password. */
    CompletionStage<PasswordResult> setPassword(PeerAddress leader, PasswordRequest request);

    /**
     * A request for the accounts on another node's engine that may match a client.
     *
     * @param user the user name that the client sent
     * @param minSeq the last transaction that the asking node knows of; a node that lacks it must not answer
     */
    record AccountQuery(String user, long minSeq) {}

    /**
     * The accounts of an engine, sent to a node whose own engine is not running.
     *
     * @param accounts the accounts, in no particular order
     */
    record AccountResponse(List<EngineAccount> accounts) {
        public AccountResponse {
            accounts = List.copyOf(accounts);
        }
    }

    /**
     * A request to set an account's password. If the account does not exist, it is created with all privileges.
     *
     * @param account the account's name, which the engine's family interprets
     * @param password the new password
     */
    record PasswordRequest(String account, String password) {
        /** Returns the account's name, omitting the password. */
        @Override
        public String toString() {
            return account;
        }
    }

    /**
     * The result of a {@link PasswordRequest}.
     *
     * @param created whether the account had to be created
     */
    record PasswordResult(boolean created) {}
}

package io.shareddb.cluster.peer;

import io.shareddb.cluster.member.PeerAddress;
import java.util.concurrent.CompletionStage;

/**
 * Sends account requests to other nodes. Thread-safe. The returned stages fail like those of {@link OperationClient}.
 */
public interface AccountClient {
    /** Fetches the matching accounts from the engine of the node at {@code address}. */
    CompletionStage<AccountResponse> fetchAccounts(PeerAddress address, AccountQuery query);

    /** Asks the leader to change a password. */
    CompletionStage<PasswordResult> setPassword(PeerAddress leader, PasswordRequest request);
}

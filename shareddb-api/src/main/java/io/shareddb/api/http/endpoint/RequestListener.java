package io.shareddb.api.http.endpoint;

import io.shareddb.api.admin.Caller;
import io.shareddb.api.admin.Problem;
import org.jspecify.annotations.Nullable;

/** Hears of each request of callers that were let in, and of wrong credentials. Thread-safe; may block for a moment. */
@FunctionalInterface
public interface RequestListener {
    /**
     * A request was executed or refused. Its client does not know yet.
     *
     * @param client the program that sent it, for people
     * @param request its method and path
     * @param body its body; empty for none
     * @param refusal why nothing was done; null if it was
     */
    void answered(
            Caller caller, String client, Endpoint endpoint, String request, byte[] body, @Nullable Problem refusal);
}

package io.shareddb.cluster.peer;

import io.shareddb.engine.spi.EngineAccount;
import java.util.List;

/**
 * The accounts of an engine, sent to a node whose own engine is not running.
 *
 * @param accounts the accounts, in no particular order
 */
public record AccountResponse(List<EngineAccount> accounts) {
    public AccountResponse {
        accounts = List.copyOf(accounts);
    }
}

package io.shareddb.engine.history.origin;

import java.util.List;

/**
 * The client that ran a transaction.
 *
 * @param account the user name that the client logged in with
 * @param address the client's address
 * @param program the program name that the client reported, unverified; may be empty
 * @param statements prefixes of the first statements of the transaction; empty unless statements are recorded
 */
public record Origin(String account, String address, String program, List<String> statements) {
    public Origin {
        statements = List.copyOf(statements);
    }
}

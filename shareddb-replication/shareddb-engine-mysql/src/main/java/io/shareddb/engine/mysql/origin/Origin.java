package io.shareddb.engine.mysql.origin;

import java.util.List;

/**
 * Who made a transaction.
 *
 * @param account the name that the client logged in with
 * @param address of the client
 * @param program as the client names itself, unchecked; may be empty
 * @param statements the beginnings of its first statements; empty unless they are recorded
 */
public record Origin(String account, String address, String program, List<String> statements) {
    public Origin {
        statements = List.copyOf(statements);
    }
}

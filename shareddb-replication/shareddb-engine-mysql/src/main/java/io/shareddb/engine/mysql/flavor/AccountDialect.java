package io.shareddb.engine.mysql.flavor;

import java.util.Optional;

/** The flavor-specific statements with which a proxy lets clients use the engine's own accounts. Stateless. */
public interface AccountDialect {
    /**
     * Returns a statement that makes {@code SHOW CREATE USER} print hashes as text in the current session, or empty if
     * the engine always does so.
     */
    Optional<String> showHashesStatement();

    /**
     * Returns the statement that makes the engine accept a PROXY protocol header, which carries the client's address,
     * on connections from the address that is bound as its parameter. The statement is idempotent, and its effect lasts
     * until the engine stops.
     *
     * <p>The result is empty if the engine does not support the header. Such an engine authenticates clients by the
     * node's own address.
     */
    Optional<String> trustProxyStatement();
}

package io.shareddb.engine.mysql.flavor;

import java.util.Optional;

/** What a proxy must know to let clients work as accounts of this kind of engine. Stateless. */
public interface AccountDialect {
    /**
     * A statement for a session that reads accounts, so that {@code SHOW CREATE USER} gives hashes as text; empty where
     * it always does.
     */
    Optional<String> showHashes();

    /**
     * The statement that makes the engine believe the PROXY protocol's header, with the client's address, on
     * connections from an address, which is the parameter; may be repeated, lasts until the engine ends. Empty where
     * the engine knows no such header: it judges clients by the node's own address then.
     */
    Optional<String> trust();
}

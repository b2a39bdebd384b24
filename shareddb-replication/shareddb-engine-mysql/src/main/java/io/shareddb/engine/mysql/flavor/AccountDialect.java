package io.shareddb.engine.mysql.flavor;

import java.util.Optional;

/**
 * The flavor-specific statements with which a proxy lets clients use the engine's own accounts.
 *
 * @param showHashesStatement makes {@code SHOW CREATE USER} print hashes as text in the current session; empty if the
 *     engine always does so
 * @param trustProxyStatement makes the engine accept a PROXY protocol header, which carries the client's address, on
 *     connections from the address that is bound as its parameter. The statement is idempotent, and its effect lasts
 *     until the engine stops. It is empty if the engine does not support the header, and therefore authenticates
 *     clients by the node's own address.
 * @param systemRoleQuery returns a row if the account that is bound as {@code user@host} has a role that protects its
 *     sessions from {@code KILL}; empty if the engine has no such protection
 */
public record AccountDialect(
        Optional<String> showHashesStatement, Optional<String> trustProxyStatement, Optional<String> systemRoleQuery) {}

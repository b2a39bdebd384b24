package io.shareddb.proxy.mysql.listener;

/**
 * A statement and the session that sent it. Immutable.
 *
 * @param sql the text, decoded from the client's character set. In UTF-8, a byte {@code b} of a binary literal that is
 *     not part of a valid character appears as the lone surrogate {@code U+DC00 + b}, which a rewrite turns back.
 * @param prepared whether the client prepares the text, which may then contain placeholders
 * @param sessionId the connection id that the client sees
 * @param clientAddress the client's address and port, such as {@code 127.0.0.1:50312}
 * @param database the session's default database, or an empty string
 */
public record ClientStatement(String sql, boolean prepared, long sessionId, String clientAddress, String database) {}

/**
 * The messages of PostgreSQL's frontend/backend protocol, version 3. Start at {@link
 * io.shareddb.engine.postgresql.wire.Message}.
 *
 * <p>A {@code read} method takes the body of a message, and a {@code write} method appends a whole message. Buffers
 * stay the caller's. Invalid input causes a {@link io.shareddb.engine.postgresql.wire.MalformedMessageException}.
 *
 * @see <a href="https://www.postgresql.org/docs/current/protocol-message-formats.html">Message formats</a>
 */
@ApiStatus.Internal
@NullMarked
package io.shareddb.engine.postgresql.wire;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;

package io.shareddb.log;

import java.nio.ByteBuffer;

/**
 * A snapshot from which a new member's log can start, instead of starting at the first entry. Immutable.
 *
 * @param position the last entry that the snapshot covers, which is committed; later entries are retained
 * @param members the committed membership at that position
 * @param payload the result of {@link LogListener#takeSnapshot} at that position; must not be modified
 */
public record LogStart(Position position, Members members, ByteBuffer payload) {}

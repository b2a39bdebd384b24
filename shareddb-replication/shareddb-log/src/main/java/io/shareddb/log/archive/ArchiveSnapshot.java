package io.shareddb.log.archive;

import io.shareddb.log.Position;
import java.nio.ByteBuffer;

/**
 * A snapshot of the state of the transaction history, for a log that is to start at the given position.
 *
 * @param position the last log entry that the state includes
 * @param payload the serialized state, which {@link LogArchive#onSnapshot} reads
 */
public record ArchiveSnapshot(Position position, ByteBuffer payload) {}

package io.shareddb.engine.mysql.flavor;

import io.netty.buffer.ByteBuf;
import io.shareddb.log.position.EnginePosition;
import java.util.List;

/** How a binlog server answers this kind of engine, and what it rewrites in events. Stateless. */
public interface RelayDialect {
    /** What {@link #isDefinition} looks at. */
    int HEAD_BYTES = 256;

    /** The version to greet with, so that the engine takes us for its like. */
    String greetingVersion();

    /** The method by which the engine logs in. */
    String authMethod();

    /** A new connection of an engine. */
    ReplicaSession session();

    /**
     * Appends the event to send after the format description, with a CRC-32: from where on the stream goes. Nothing if
     * none is needed.
     */
    void writeOpening(EnginePosition from, ByteBuf out);

    /**
     * Whether the transaction is a statement that the engine executes itself. It gets such a one only after it has
     * applied all earlier ones, which may change global variables.
     *
     * @param head the first bytes of the transaction, {@link #HEAD_BYTES} if it has as many; not changed
     */
    boolean isDefinition(ByteBuf head);

    /** The server id that the relay goes by, in events that it makes. */
    long serverId();

    /** Whether all events must carry that id, because the engine drops its own without a word. */
    boolean rewritesServerId();

    /**
     * Reads the GTID position of a reader outside the cluster, which may hold transactions of other sources too.
     *
     * @throws IllegalArgumentException if it is none
     */
    EnginePosition readerPosition(String text);

    /** {@code reader} without the sources that do not occur in {@code history}. */
    EnginePosition withoutOtherSources(EnginePosition reader, EnginePosition history);

    /** What stands for a statement that a reader may not see, so that the reader counts its GTID as executed. */
    List<String> emptyStatement();

    /** The statements that a whole GTID event stands for, for readers that do not know such events. */
    List<String> impliedBy(ByteBuf gtidEvent);
}

package io.shareddb.log.position;

import io.shareddb.log.LogCorruptException;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The codecs of the supported engine families, by name. Immutable. */
public final class PositionCodecs {
    private final Map<String, PositionCodec> byName;

    public PositionCodecs(Collection<? extends PositionCodec> codecs) {
        byName = codecs.stream().collect(Collectors.toUnmodifiableMap(PositionCodec::name, Function.identity()));
    }

    /**
     * Returns the codec for a family name that was read from the log.
     *
     * @throws LogCorruptException if this node does not support the family
     */
    public PositionCodec forName(String name) {
        PositionCodec codec = byName.get(name);
        if (codec == null) {
            throw new LogCorruptException(
                    "the Raft log holds transactions of engine family '" + name + "', but this node supports "
                            + byName.keySet().stream().sorted().toList());
        }
        return codec;
    }

    /** Returns the codec for a family name, or empty if this node does not support the family. */
    public Optional<PositionCodec> find(String name) {
        return Optional.ofNullable(byName.get(name));
    }
}

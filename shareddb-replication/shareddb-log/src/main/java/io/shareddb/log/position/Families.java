package io.shareddb.log.position;

import io.shareddb.log.LogCorruptException;
import java.util.Collection;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The kinds of engine whose transactions can be read. Immutable. */
public final class Families {
    private final Map<String, PositionCodec> byName;

    public Families(Collection<? extends PositionCodec> families) {
        byName = families.stream().collect(Collectors.toUnmodifiableMap(PositionCodec::name, Function.identity()));
    }

    /** The family of that name, which the log wrote. */
    public PositionCodec named(String name) {
        PositionCodec family = byName.get(name);
        if (family == null) {
            throw new LogCorruptException(
                    "the Raft log holds transactions of engine family '" + name + "', but this node supports "
                            + byName.keySet().stream().sorted().toList());
        }
        return family;
    }
}

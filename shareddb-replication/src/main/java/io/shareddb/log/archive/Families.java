package io.shareddb.log.archive;

import io.shareddb.engine.mysql.flavor.MySqlFlavor;
import io.shareddb.log.LogCorruptException;
import java.util.Collection;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The kinds of engine whose transactions can be read. Immutable. */
final class Families {
    private final Map<String, MySqlFlavor> byName;

    Families(Collection<? extends MySqlFlavor> families) {
        byName = families.stream().collect(Collectors.toUnmodifiableMap(MySqlFlavor::name, Function.identity()));
    }

    /** The family of that name, which the log wrote. */
    MySqlFlavor named(String name) {
        MySqlFlavor family = byName.get(name);
        if (family == null) {
            throw new LogCorruptException(
                    "the Raft log holds transactions of engine family '" + name + "', but this node supports "
                            + byName.keySet().stream().sorted().toList());
        }
        return family;
    }
}

package io.shareddb.protocol.capability;

import static io.shareddb.protocol.capability.Capability.LONG_PASSWORD;

import java.util.EnumSet;
import java.util.Locale;

/**
 * A set of {@link Capability} flags in its wire format.
 *
 * @param bits MySQL's flags in the lower 32 bits, MariaDB's in the upper 32 bits
 */
public record Capabilities(long bits) {
    /** The empty set. */
    public static final Capabilities NONE = new Capabilities(0);

    public static Capabilities of(Capability... flags) {
        return NONE.with(flags);
    }

    public boolean has(Capability flag) {
        return (bits & flag.mask()) != 0;
    }

    public Capabilities with(Capability... flags) {
        long result = bits;
        for (Capability flag : flags) {
            result |= flag.mask();
        }
        return new Capabilities(result);
    }

    public Capabilities without(Capability... flags) {
        long result = bits;
        for (Capability flag : flags) {
            result &= ~flag.mask();
        }
        return new Capabilities(result);
    }

    /** Returns the flags that are in both sets. */
    public Capabilities and(Capabilities other) {
        return new Capabilities(bits & other.bits);
    }

    /** Returns whether the sender uses MariaDB's dialect, in which packets include the upper 32 bits. */
    public boolean isMariaDb() {
        return !has(LONG_PASSWORD);
    }

    /** Returns the lower 32 bits, which hold MySQL's flags. */
    public int lower() {
        return (int) bits;
    }

    /** Returns the upper 32 bits, which hold MariaDB's flags. */
    public int upper() {
        return (int) (bits >>> 32);
    }

    /** Returns the known flags in this set. */
    public EnumSet<Capability> flags() {
        EnumSet<Capability> flags = EnumSet.noneOf(Capability.class);
        for (Capability flag : Capability.values()) {
            if (has(flag)) {
                flags.add(flag);
            }
        }
        return flags;
    }

    @Override
    public String toString() {
        return String.format(Locale.ROOT, "0x%x", bits) + flags();
    }
}

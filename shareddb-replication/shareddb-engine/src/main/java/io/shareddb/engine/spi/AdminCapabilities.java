package io.shareddb.engine.spi;

import io.shareddb.engine.check.Checksummer;
import java.util.Optional;

/**
 * The family-specific parts of the admin features. Each part is optional, and the API answers with status 501 for a
 * feature whose part is missing. Thread-safe.
 */
public interface AdminCapabilities {
    /** The capabilities of a family that supports no optional feature. */
    AdminCapabilities NONE = new AdminCapabilities() {};

    /** Returns the family's part of the self-check. */
    default Optional<Checksummer> checksummer() {
        return Optional.empty();
    }
}

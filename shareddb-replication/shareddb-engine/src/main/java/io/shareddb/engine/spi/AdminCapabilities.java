package io.shareddb.engine.spi;

/**
 * The family-specific parts of the admin features. Each part is optional, and the API answers with status 501 for a
 * feature whose part is missing. Thread-safe.
 */
public interface AdminCapabilities {
    /** The capabilities of a family that supports no optional feature. */
    AdminCapabilities NONE = new AdminCapabilities() {};
}

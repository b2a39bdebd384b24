package io.shareddb.node.config.internal;

/**
 * A confidential string, which {@link #toString} masks.
 *
 * @param value the plain text
 */
public record Secret(String value) {
    @Override
    public String toString() {
        return "***";
    }
}

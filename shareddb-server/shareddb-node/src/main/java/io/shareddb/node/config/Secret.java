package io.shareddb.node.config;

/**
 * A text that must not be shown.
 *
 * @param value in clear
 */
public record Secret(String value) {
    @Override
    public String toString() {
        return "***";
    }
}
